package dev.cairn.server.pd;

import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.store.pd.LocalRecoveryPlan;
import dev.cairn.store.pd.PeerReport;
import java.util.List;
import java.util.Set;
import kvproto.eraftpb.HardState;
import kvproto.pdpb.RecoveryPlan;
import kvproto.pdpb.StoreReport;
import kvproto.raft_serverpb.RaftLocalState;
import kvproto.raft_serverpb.RegionLocalState;

/// Converts unsafe recovery reports and plans to and from `pdpb`.
///
/// The hard state's term carries the term of the peer's last log entry, which is what elections
/// compare. The current term says nothing about the log, and `pdpb` has no other field for it.
final class UnsafeRecoveryCodec {
  private UnsafeRecoveryCodec() {}

  static StoreReport toProto(List<PeerReport> peers) {
    var out = StoreReport.newBuilder();
    for (var peer : peers) {
      out.addPeerReports(
          kvproto.pdpb.PeerReport.newBuilder()
              .setRaftState(
                  RaftLocalState.newBuilder()
                      .setHardState(
                          HardState.newBuilder().setTerm(peer.lastTerm()).setCommit(peer.commit()))
                      .setLastIndex(peer.lastIndex()))
              .setRegionState(
                  RegionLocalState.newBuilder().setRegion(RegionCodec.toProto(peer.region())))
              .setIsForceLeader(peer.isLeader())
              .setAppliedIndex(peer.applied()));
    }
    return out.build();
  }

  static LocalRecoveryPlan fromProto(RecoveryPlan plan) {
    return new LocalRecoveryPlan(
        Set.copyOf(plan.getForceLeader().getFailedStoresList()),
        plan.getForceLeader().getEnterForceLeadersList(),
        plan.getCreatesList().stream().map(RegionCodec::fromProto).toList());
  }
}
