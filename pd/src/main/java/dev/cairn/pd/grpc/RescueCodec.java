package dev.cairn.pd.grpc;

import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.rescue.Remains;
import dev.cairn.pd.rescue.RescueOrder;
import java.util.List;
import kvproto.pdpb.ForceLeader;
import kvproto.pdpb.RecoveryPlan;
import kvproto.pdpb.StoreReport;

/// Converts unsafe recovery reports and plans to and from `pdpb`. The term in a peer's hard state
/// is that of its last log entry.
final class RescueCodec {
  private RescueCodec() {}

  static List<Remains> fromProto(long store, StoreReport report) {
    return report.getPeerReportsList().stream()
        .map(peer ->
            new Remains(
                store,
                MetapbCodec.fromProto(peer.getRegionState().getRegion()),
                peer.getRaftState().getHardState().getTerm(),
                peer.getRaftState().getLastIndex()))
        .toList();
  }

  static RecoveryPlan toProto(RescueOrder order) {
    return RecoveryPlan.newBuilder()
        .setForceLeader(
            ForceLeader.newBuilder()
                .addAllFailedStores(order.lost())
                .addAllEnterForceLeaders(order.lead()))
        .addAllCreates(order.create().stream().map(MetapbCodec::toProto).toList())
        .build();
  }
}
