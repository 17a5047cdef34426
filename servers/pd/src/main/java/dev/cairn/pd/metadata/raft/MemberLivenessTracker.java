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
  private final Map<Long, Integer> inactiveTicks = new HashMap<>();
  private final Map<Long, Integer> aliveTicks = new HashMap<>();
  private volatile Map<Long, MemberHealth> health = Map.of();

  MemberLivenessTracker(RaftTimingConfig timing) {
    this.timing = timing;
  }

  /// Updates each peer's health; `lastIndex` is the leader's last log index.
  void tick(List<PeerStatus> peers, long lastIndex) {
    var updated = new HashMap<Long, MemberHealth>();
    for (var peer : peers) {
      // Raft periodically clears the active flag until the next response. It also starts with every
      // peer active, so require a known commit index as proof of a response.
      int inactiveFor = peer.active() ? 0 : inactiveTicks.getOrDefault(peer.peer(), 0) + 1;
      boolean alive = peer.committed() > 0 && inactiveFor < timing.electionTicks() / 2;
      int aliveFor = alive ? aliveTicks.getOrDefault(peer.peer(), 0) + 1 : 0;
      inactiveTicks.put(peer.peer(), inactiveFor);
      aliveTicks.put(peer.peer(), aliveFor);
      long lag = peer.match() == 0 ? Long.MAX_VALUE : lastIndex - peer.match();
      updated.put(peer.peer(), new MemberHealth(alive, aliveFor >= timing.stableTicks(), lag));
    }
    inactiveTicks.keySet().retainAll(updated.keySet());
    aliveTicks.keySet().retainAll(updated.keySet());
    health = Map.copyOf(updated);
  }

  boolean isAlive(long member) {
    return health.getOrDefault(member, MemberHealth.UNKNOWN).alive();
  }

  /// Called on losing leadership.
  void reset() {
    inactiveTicks.clear();
    aliveTicks.clear();
    health = Map.of();
  }

  /// The health of the other members; empty unless this member is the leader.
  Map<Long, MemberHealth> health() {
    return health;
  }
}
