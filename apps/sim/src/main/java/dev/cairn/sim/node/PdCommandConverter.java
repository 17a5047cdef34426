package dev.cairn.sim.node;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.util.List;

/// Converts PD's operator steps to the commands that stores receive, in place of the gRPC encoding.
final class PdCommandConverter {
  private PdCommandConverter() {}

  static RegionScheduleCommand fromPd(ScheduleCommand order) {
    long region = order.regionId();
    var epoch = order.epoch();
    return switch (order.action()) {
      case ScheduleCommand.Action.AddLearner(var peer) ->
          singleChange(region, epoch, ChangePeers.Kind.ADD_LEARNER, peer);
      case ScheduleCommand.Action.AddVoter(var peer) ->
          singleChange(region, epoch, ChangePeers.Kind.ADD_VOTER, peer);
      case ScheduleCommand.Action.ChangePeerV2(var voter, var learner) ->
          new RegionScheduleCommand.ConfChange(
              region,
              epoch,
              List.of(
                  new ChangePeers.PeerChange(ChangePeers.Kind.ADD_VOTER, voter.id(), voter.store()),
                  new ChangePeers.PeerChange(
                      ChangePeers.Kind.ADD_LEARNER, learner.id(), learner.store())));
      case ScheduleCommand.Action.RemovePeer(var peer) ->
          singleChange(region, epoch, ChangePeers.Kind.REMOVE, peer);
      case ScheduleCommand.Action.Merge(var target) ->
          new RegionScheduleCommand.Merge(region, epoch, target);
      case ScheduleCommand.Action.TransferLeader(var peer) ->
          new RegionScheduleCommand.TransferLeader(region, epoch, peer);
      case ScheduleCommand.Action.Split(var policy, var keys) ->
          new RegionScheduleCommand.Split(
              region, epoch, policy == SplitPolicy.USE_KEYS ? keys : List.of());
    };
  }

  private static RegionScheduleCommand singleChange(
      long region, Epoch epoch, ChangePeers.Kind kind, Peer peer) {
    return new RegionScheduleCommand.ConfChange(
        region, epoch, List.of(new ChangePeers.PeerChange(kind, peer.id(), peer.store())));
  }
}
