package dev.cairn.store.recovery;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.role.RoleKind;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.peer.LocalPeer;
import java.util.ArrayList;
import java.util.Set;

/// Lets a surviving peer lead without the failed voters, until a conf change has demoted them.
///
/// Thread: the peer's poller.

public final class ForceLeader {
  private final LocalPeer peer;
  private final Group group;
  private Set<Long> failedStores = Set.of();

  public ForceLeader(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
  }

  /// Starts an election that ignores the peers on `stores`.
  public void enter(Set<Long> stores) {
    failedStores = stores;
    // PD repeats the plan every second, which must not restart an election in progress.
    boolean isFollower = group.status().role() == RoleKind.FOLLOWER;
    if (group.enterForceLeader(failedPeers()) && isFollower) {
      group.campaign();
    }
  }

  private long[] failedPeers() {
    return peer.region().peers().stream()
        .filter(member -> failedStores.contains(member.store()))
        .mapToLong(Peer::id)
        .toArray();
  }

  /// As the leader, proposes to demote the failed voters while they block the quorum. PD then
  /// replaces them like any other peers.
  public void demoteFailedVoters() {
    if (failedStores.isEmpty()) {
      return;
    }
    if (!group.enterForceLeader(failedPeers())) {
      failedStores = Set.of();
      return;
    }
    var region = peer.region();
    var changes = new ArrayList<ChangePeers.PeerChange>();
    for (var member : region.peers()) {
      boolean failed = failedStores.contains(member.store());
      if (failed != member.isLearner() && (failed || member.id() == group.self().id())) {
        var kind = failed ? ChangePeers.Kind.ADD_LEARNER : ChangePeers.Kind.ADD_VOTER;
        changes.add(new ChangePeers.PeerChange(kind, member.id(), member.store()));
      }
    }
    var change = new ChangePeers(region.epoch().confVer(), changes);
    // A joint configuration rejects the change; Raft leaves it first, by itself.
    if (change.validate(region) == null) {
      group.proposeConfChange(change.encode(), change.toRaft());
    }
  }
}
