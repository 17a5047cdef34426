package dev.cairn.store.confchange;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.Status;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.report.RegionOrder;
import java.util.Optional;

/// Validates a conf change before the leader proposes it: it must match the Region's epoch, and a
/// majority of the resulting voters must be responsive.
public final class MembershipCheck {
  private MembershipCheck() {}

  static ChangePeers command(RegionOrder.ChangeMembers order, Region region) {
    return new ChangePeers(region.epoch().confVer(), order.changes());
  }

  /// Returns why the conf change is rejected, or empty.
  static Optional<String> refuse(RegionOrder.ChangeMembers order, Region region, Status status) {
    if (!order.epoch().equals(region.epoch())) {
      return Optional.of("stale epoch " + order.epoch() + ", the region is at " + region.epoch());
    }
    var refusal = command(order, region).refuse(region);
    if (refusal != null) {
      return Optional.of(refusal);
    }
    for (var change : order.changes()) {
      if (change.peer() == status.leader() && change.kind() != ChangePeers.Kind.ADD_VOTER) {
        return Optional.of("cannot remove or demote the leader; transfer leadership first");
      }
    }
    return quorum(command(order, region).apply(region), status);
  }

  private static Optional<String> quorum(Region after, Status status) {
    int voters = 0;
    int healthy = 0;
    for (var peer : after.peers()) {
      if (peer.role() == Peer.Role.VOTER || peer.role() == Peer.Role.INCOMING_VOTER) {
        voters++;
        if (peer.id() == status.self() || answers(status, peer)) {
          healthy++;
        }
      }
    }
    return healthy > voters / 2
        ? Optional.empty()
        : Optional.of("only " + healthy + " of " + voters + " voters would be responsive");
  }

  private static boolean answers(Status status, Peer peer) {
    return status.peers().stream().anyMatch(one -> one.peer() == peer.id() && one.active());
  }

  /// The peer's match index, or 0 if it is unknown.
  public static long match(Status status, Peer peer) {
    for (var one : status.peers()) {
      if (one.peer() == peer.id()) {
        return one.match();
      }
    }
    return 0;
  }
}
