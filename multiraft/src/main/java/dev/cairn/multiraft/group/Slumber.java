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
/// Thread: the group's poller; [#isAsleep] from any.
final class Slumber {
  private final int quietTicksMin;
  private final Set<Long> agreed = new HashSet<>();
  private int quietTicks;
  private int askedAtTick;
  private long askedTerm;
  private long askedIndex;
  private boolean asked;
  private volatile boolean asleep;

  /// @param quietTicksMin the idle ticks before hibernation; 0 for never
  Slumber(int quietTicksMin) {
    this.quietTicksMin = quietTicksMin;
  }

  boolean isAsleep() {
    return asleep;
  }

  void fallAsleep() {
    asleep = true;
  }

  /// Wakes up and restarts the idle time.
  void disturb() {
    quietTicks = 0;
    asked = false;
    asleep = false;
  }

  /// Counts an idle tick. Returns whether it is time to ask the other peers to hibernate; an
  /// unanswered request is repeated after the same idle time.
  boolean tick() {
    quietTicks++;
    return quietTicksMin > 0
        && quietTicks >= quietTicksMin
        && (!asked || quietTicks - askedAtTick >= quietTicksMin);
  }

  /// Records that the leader has asked the other peers to hibernate.
  void ask(long term, long index) {
    asked = true;
    askedAtTick = quietTicks;
    askedTerm = term;
    askedIndex = index;
    agreed.clear();
  }

  /// Records a peer's vote. Returns whether `all` peers have agreed to the latest request.
  boolean agree(long peer, long term, long index, Set<Long> all) {
    if (!asked || term != askedTerm || index != askedIndex) {
      return false;
    }
    agreed.add(peer);
    return agreed.containsAll(all);
  }
}
