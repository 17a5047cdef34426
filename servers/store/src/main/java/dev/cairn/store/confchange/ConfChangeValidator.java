package dev.cairn.store.confchange;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.Status;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.util.Optional;

/// Validates a conf change before the leader proposes it: it must match the Region's epoch, and a
/// majority of the resulting voters must be responsive.
public final class ConfChangeValidator {
  private ConfChangeValidator() {}

  static ChangePeers toCommand(RegionScheduleCommand.ConfChange request, Region region) {
    return new ChangePeers(region.epoch().confVer(), request.changes());
  }

  /// Returns why the conf change is rejected, or empty.
  static Optional<String> validate(
      RegionScheduleCommand.ConfChange request, Region region, Status status) {
    if (!request.epoch().equals(region.epoch())) {
      return Optional.of("stale epoch " + request.epoch() + ", the region is at " + region.epoch());
    }
    var rejection = toCommand(request, region).validate(region);
    if (rejection != null) {
      return Optional.of(rejection);
    }
    for (var change : request.changes()) {
      if (change.peer() == status.leader() && change.kind() != ChangePeers.Kind.ADD_VOTER) {
        return Optional.of("cannot remove or demote the leader; transfer leadership first");
      }
    }
    return checkQuorum(toCommand(request, region).apply(region), status);
  }

  private static Optional<String> checkQuorum(Region after, Status status) {
    int voters = 0;
    int healthy = 0;
    for (var peer : after.peers()) {
      if (peer.role() == Peer.Role.VOTER || peer.role() == Peer.Role.INCOMING_VOTER) {
        voters++;
        if (peer.id() == status.self() || isResponsive(status, peer)) {
          healthy++;
        }
      }
    }
    return healthy > voters / 2
        ? Optional.empty()
        : Optional.of("only " + healthy + " of " + voters + " voters would be responsive");
  }

  private static boolean isResponsive(Status status, Peer peer) {
    return status.peers().stream()
        .anyMatch(progress -> progress.peer() == peer.id() && progress.active());
  }

  /// The peer's match index, or 0 if it is unknown.
  public static long matchIndex(Status status, Peer peer) {
    for (var progress : status.peers()) {
      if (progress.peer() == peer.id()) {
        return progress.match();
      }
    }
    return 0;
  }
}
