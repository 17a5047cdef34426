package dev.cairn.pd.api.grpc;

import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.schedule.unsaferecovery.StoreRecoveryPlan;
import dev.cairn.pd.schedule.unsaferecovery.SurvivingPeerReport;
import java.util.List;
import kvproto.pdpb.ForceLeader;
import kvproto.pdpb.RecoveryPlan;
import kvproto.pdpb.StoreReport;

/// Converts unsafe recovery reports and plans to and from `pdpb`. The term in a peer's hard state
/// is that of its last log entry.
final class RecoveryPlanCodec {
  private RecoveryPlanCodec() {}

  static List<SurvivingPeerReport> fromProto(long store, StoreReport report) {
    return report.getPeerReportsList().stream()
        .map(peer ->
            new SurvivingPeerReport(
                store,
                MetapbCodec.fromProto(peer.getRegionState().getRegion()),
                peer.getRaftState().getHardState().getTerm(),
                peer.getRaftState().getLastIndex()))
        .toList();
  }

  static RecoveryPlan toProto(StoreRecoveryPlan plan) {
    return RecoveryPlan.newBuilder()
        .setForceLeader(
            ForceLeader.newBuilder()
                .addAllFailedStores(plan.failedStores())
                .addAllEnterForceLeaders(plan.forceLeaderRegions()))
        .addAllCreates(plan.emptyRegions().stream().map(RegionCodec::toProto).toList())
        .build();
  }
}
