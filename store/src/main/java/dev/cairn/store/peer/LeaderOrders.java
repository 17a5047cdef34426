package dev.cairn.store.peer;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.role.RoleKind;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.report.RegionOrder;
import java.util.ArrayList;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out PD's orders to change the Region's members.
///
/// Thread: the peer's poller.
final class LeaderOrders {
  private static final Logger log = LoggerFactory.getLogger(LeaderOrders.class);

  private final Group group;
  private Set<Long> lost = Set.of();

  LeaderOrders(Group group) {
    this.group = group;
  }

  void changeMembers(Region region, RegionOrder.ChangeMembers order) {
    var refusal = MembershipCheck.refuse(order, region, group.status());
    if (refusal.isPresent()) {
      log.atInfo()
          .addKeyValue("region", region.id())
          .addKeyValue("changes", order.changes())
          .addKeyValue("reason", refusal.get())
          .log("membership change refused");
      return;
    }
    var change = MembershipCheck.command(order, region);
    group.proposeChange(change.encode(), change.toRaft());
  }

  /// Those stores are lost for good, says who looks after the cluster, and this peer is what is
  /// left of the Region. It stands for election; once it leads, [#demoteTheLost] gives the Region a
  /// quorum again.
  void decideWithout(Region region, Set<Long> stores) {
    lost = stores;
    // The order comes again each second: an election under way is not begun anew for it.
    boolean waits = group.status().role() == RoleKind.FOLLOWER;
    if (group.decideWithout(peersOn(region, stores)) && waits) {
      group.campaign();
    }
  }

  private static long[] peersOn(Region region, Set<Long> stores) {
    return region.peers().stream()
        .filter(peer -> stores.contains(peer.store()))
        .mapToLong(Peer::id)
        .toArray();
  }

  /// Proposes that lost voters vote no more, as long as the Region has no quorum for them. PD then
  /// replaces them, as it does others.
  void demoteTheLost(Region region) {
    if (lost.isEmpty()) {
      return;
    }
    if (!group.decideWithout(peersOn(region, lost))) {
      lost = Set.of();
      return;
    }
    var changes = new ArrayList<ChangePeers.PeerChange>();
    for (var peer : region.peers()) {
      boolean gone = lost.contains(peer.store());
      if (gone != peer.isLearner() && (gone || peer.id() == group.self().id())) {
        var kind = gone ? ChangePeers.Kind.ADD_LEARNER : ChangePeers.Kind.ADD_VOTER;
        changes.add(new ChangePeers.PeerChange(kind, peer.id(), peer.store()));
      }
    }
    var change = new ChangePeers(region.epoch().confVer(), changes);
    // Inside a joint change, that is left first; by itself.
    if (change.refuse(region) == null) {
      group.proposeChange(change.encode(), change.toRaft());
    }
  }
}
