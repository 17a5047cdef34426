package dev.cairn.pd.metadata.raft;

import dev.cairn.raft.PeerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks, on the leader, which members are responding and for how long they have been.
///
/// Thread: the group's poller; [#health] from any.
final class MemberLivenessTracker {
  private final RaftTimingConfig timing;
  private final Map<Long, Activity> activities = new HashMap<>();
  private volatile Map<Long, MemberHealth> health = Map.of();

  /// For how many ticks in a row each condition has held for a member.
  private static final class Activity {
    int inactiveTicks;
    int stalledTicks;
    int stableTicks;
    long match;
  }

  MemberLivenessTracker(RaftTimingConfig timing) {
    this.timing = timing;
  }

  /// Updates each peer's health; `lastIndex` is the leader's last log index.
  void tick(List<PeerStatus> peers, long lastIndex) {
    var updated = new HashMap<Long, MemberHealth>();
    for (var peer : peers) {
      var activity = activities.computeIfAbsent(peer.peer(), _ -> new Activity());
      // Raft periodically clears the active flag until the next response. It also starts with every
      // peer active, so require a known commit index as proof of a response.
      activity.inactiveTicks = peer.active() ? 0 : activity.inactiveTicks + 1;
      boolean alive = peer.committed() > 0 && activity.inactiveTicks < timing.electionTicks() / 2;
      // A member whose disk hangs still responds to heartbeats.
      boolean isStalled = peer.match() < lastIndex && peer.match() == activity.match;
      activity.stalledTicks = isStalled ? activity.stalledTicks + 1 : 0;
      activity.match = peer.match();
      activity.stableTicks =
          alive && activity.stalledTicks < timing.diskTimeoutTicks() ? activity.stableTicks + 1 : 0;
      long lag = peer.match() == 0 ? Long.MAX_VALUE : lastIndex - peer.match();
      updated.put(
          peer.peer(), new MemberHealth(alive, activity.stableTicks >= timing.stableTicks(), lag));
    }
    activities.keySet().retainAll(updated.keySet());
    health = Map.copyOf(updated);
  }

  boolean isAlive(long member) {
    return health.getOrDefault(member, MemberHealth.UNKNOWN).alive();
  }

  /// Called on losing leadership.
  void reset() {
    activities.clear();
    health = Map.of();
  }

  /// The health of the other members; empty unless this member is the leader.
  Map<Long, MemberHealth> health() {
    return health;
  }
}
