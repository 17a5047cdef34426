package dev.cairn.pd.replica;

import dev.cairn.raft.PeerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks, on the leader, which members are responding and for how long they have been.
///
/// Thread: the group's poller; [#health] from any.
final class Attendance {
  private final ReplicaPace pace;
  private final Map<Long, Integer> silent = new HashMap<>();
  private final Map<Long, Integer> heard = new HashMap<>();
  private volatile Map<Long, MemberHealth> health = Map.of();

  Attendance(ReplicaPace pace) {
    this.pace = pace;
  }

  /// Updates each peer's health; `lastIndex` is the leader's last log index.
  void tick(List<PeerStatus> peers, long lastIndex) {
    var now = new HashMap<Long, MemberHealth>();
    for (var peer : peers) {
      // Raft periodically clears the active flag until the next response. It also starts with every
      // peer active, so require a known commit index as proof of a response.
      int silence = peer.active() ? 0 : silent.getOrDefault(peer.peer(), 0) + 1;
      boolean alive = peer.committed() > 0 && silence < pace.electionTicks() / 2;
      int steady = alive ? heard.getOrDefault(peer.peer(), 0) + 1 : 0;
      silent.put(peer.peer(), silence);
      heard.put(peer.peer(), steady);
      long behind = peer.match() == 0 ? Long.MAX_VALUE : lastIndex - peer.match();
      now.put(peer.peer(), new MemberHealth(alive, steady >= pace.steadyTicks(), behind));
    }
    silent.keySet().retainAll(now.keySet());
    heard.keySet().retainAll(now.keySet());
    health = Map.copyOf(now);
  }

  boolean isAlive(long member) {
    return health.getOrDefault(member, MemberHealth.SILENT).alive();
  }

  /// Called on losing leadership.
  void end() {
    silent.clear();
    heard.clear();
    health = Map.of();
  }

  /// The health of the other members; empty unless this member is the leader.
  Map<Long, MemberHealth> health() {
    return health;
  }
}
