package dev.cairn.multiraft.group;

import java.util.HashSet;
import java.util.Set;

/// Decides when an idle group hibernates: it then gets no ticks and sends no heartbeats until a
/// request or a message wakes it up.
///
/// The leader of an idle group asks the other peers to hibernate. An idle follower does so at once,
/// since a heartbeat wakes it if the leader stays awake. A hibernated leader's lease expires by the
/// clock, as usual.
///
/// Thread: the group's poller; [#isHibernated] from any.
final class HibernateState {
  private final int idleTicksMin;
  private final Set<Long> agreed = new HashSet<>();
  private int idleTicks;
  private int requestTick;
  private long requestTerm;
  private long requestIndex;
  private boolean requested;
  private volatile boolean hibernated;

  /// @param idleTicksMin the idle ticks before hibernation; 0 for never
  HibernateState(int idleTicksMin) {
    this.idleTicksMin = idleTicksMin;
  }

  boolean isHibernated() {
    return hibernated;
  }

  void hibernate() {
    hibernated = true;
  }

  /// Wakes up and restarts the idle time.
  void reset() {
    idleTicks = 0;
    requested = false;
    hibernated = false;
  }

  /// Counts an idle tick. Returns whether it is time to ask the other peers to hibernate; an
  /// unanswered request is repeated after the same idle time.
  boolean tick() {
    idleTicks++;
    return idleTicksMin > 0
        && idleTicks >= idleTicksMin
        && (!requested || idleTicks - requestTick >= idleTicksMin);
  }

  /// Records that the leader has asked the other peers to hibernate.
  void startRequest(long term, long index) {
    requested = true;
    requestTick = idleTicks;
    requestTerm = term;
    requestIndex = index;
    agreed.clear();
  }

  /// Records a peer's vote. Returns whether `all` peers have agreed to the latest request.
  boolean recordVote(long peer, long term, long index, Set<Long> all) {
    if (!requested || term != requestTerm || index != requestIndex) {
      return false;
    }
    agreed.add(peer);
    return agreed.containsAll(all);
  }
}
