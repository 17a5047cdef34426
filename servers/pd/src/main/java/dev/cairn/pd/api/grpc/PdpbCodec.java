package dev.cairn.pd.api.grpc;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Buckets;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import java.util.List;
import java.util.Set;
import kvproto.eraftpb.ConfChangeType;
import kvproto.pdpb.ChangePeer;
import kvproto.pdpb.ChangePeerV2;
import kvproto.pdpb.CheckPolicy;
import kvproto.pdpb.Merge;
import kvproto.pdpb.PeerStats;
import kvproto.pdpb.RecordPair;
import kvproto.pdpb.Region;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.SplitRegion;
import kvproto.pdpb.Timestamp;
import kvproto.pdpb.TransferLeader;

/// Converts between PD's types and `pdpb` messages.
final class PdpbCodec {
  private static final int PERCENT = 100;
  private static final int MICROS_PER_MILLI = 1_000;

  private PdpbCodec() {}

  static Timestamp timestamp(long timestamp) {
    return Timestamp.newBuilder()
        .setPhysical(Timestamps.physicalMillis(timestamp))
        .setLogical(Timestamps.logical(timestamp))
        .build();
  }

  static kvproto.pdpb.Member toProto(Member member, String version) {
    return kvproto.pdpb.Member.newBuilder()
        .setName(member.name())
        .setMemberId(member.id())
        .addAllPeerUrls(member.peerUrls())
        .addAllClientUrls(member.clientUrls())
        .setBinaryVersion(version)
        .setLeaderPriority(member.leaderPriority())
        .build();
  }

  static Region toProto(RegionInfo info) {
    var out = Region.newBuilder().setRegion(RegionCodec.toProto(info.region()));
    var leader = info.leader();
    if (leader != null) {
      out.setLeader(RegionCodec.toProto(leader));
    }
    for (Peer peer : info.pendingPeers()) {
      out.addPendingPeers(RegionCodec.toProto(peer));
    }
    for (RegionInfo.DownPeer down : info.downPeers()) {
      out.addDownPeers(
          PeerStats.newBuilder()
              .setPeer(RegionCodec.toProto(down.peer()))
              .setDownSeconds(down.seconds()));
    }
    return out.build();
  }

  /// Throws [IllegalArgumentException] if the Region's end key is before its start key.
  static RegionInfo fromProto(RegionHeartbeatRequest report) {
    var leader = report.hasLeader() && report.getLeader().getId() != 0 ? report.getLeader() : null;
    return new RegionInfo(
        MetapbCodec.fromProto(report.getRegion()),
        leader == null ? null : RegionCodec.fromProto(leader),
        report.getTerm(),
        report.getPendingPeersList().stream().map(RegionCodec::fromProto).toList(),
        report.getDownPeersList().stream()
            .map(down ->
                new RegionInfo.DownPeer(
                    RegionCodec.fromProto(down.getPeer()), down.getDownSeconds()))
            .toList(),
        new RegionInfo.Traffic(
            report.getBytesWritten(),
            report.getBytesRead(),
            report.getKeysWritten(),
            report.getKeysRead(),
            report.getApproximateSize(),
            report.getApproximateKeys()));
  }

  static kvproto.metapb.Buckets toProto(Buckets buckets) {
    return kvproto.metapb.Buckets.newBuilder()
        .setRegionId(buckets.region())
        .setVersion(buckets.version())
        .addAllKeys(buckets.keys().stream().map(RegionCodec::bytes).toList())
        .build();
  }

  static Buckets fromProto(kvproto.metapb.Buckets buckets) {
    return new Buckets(
        buckets.getRegionId(),
        buckets.getVersion(),
        buckets.getKeysList().stream().map(RegionCodec::key).toList());
  }

  static StoreStats fromProto(kvproto.pdpb.StoreStats stats) {
    return new StoreStats(
        stats.getCapacity(),
        stats.getAvailable(),
        stats.getUsedSize(),
        Integer.toUnsignedLong(stats.getRegionCount()),
        Integer.toUnsignedLong(stats.getStartTime()),
        new StoreStats.Snapshots(
            stats.getSendingSnapCount(),
            stats.getReceivingSnapCount(),
            stats.getApplyingSnapCount()),
        stats.getIsBusy(),
        stats.getSlowScore(),
        stats.getIsStopping(),
        new StoreLoad(
            maxValue(stats.getCpuUsagesList()),
            stats.getTotalMemory() == 0
                ? 0
                : Math.round(PERCENT * (double) stats.getUsedMemory() / stats.getTotalMemory()),
            maxValue(stats.getOpLatenciesList()) / MICROS_PER_MILLI),
        Set.copyOf(stats.getDamagedRegionsIdList()));
  }

  private static long maxValue(List<RecordPair> pairs) {
    return pairs.stream().mapToLong(RecordPair::getValue).max().orElse(0);
  }

  static kvproto.pdpb.StoreStats toProto(long store, StoreStats stats) {
    return kvproto.pdpb.StoreStats.newBuilder()
        .setStoreId(store)
        .setCapacity(stats.capacity())
        .setAvailable(stats.available())
        .setUsedSize(stats.usedSize())
        .setRegionCount((int) stats.regionCount())
        .setStartTime((int) stats.startTime())
        .setSendingSnapCount((int) stats.snapshots().sending())
        .setReceivingSnapCount((int) stats.snapshots().receiving())
        .setApplyingSnapCount((int) stats.snapshots().applying())
        .setIsBusy(stats.busy())
        .setSlowScore(stats.slowScore())
        .setIsStopping(stats.stopping())
        .build();
  }

  static RegionHeartbeatResponse toProto(ResponseHeader header, ScheduleCommand command) {
    var out =
        RegionHeartbeatResponse.newBuilder()
            .setHeader(header)
            .setRegionId(command.regionId())
            .setRegionEpoch(RegionCodec.toProto(command.epoch()))
            .setTargetPeer(RegionCodec.toProto(command.leader()));
    switch (command.action()) {
      case ScheduleCommand.Action.AddLearner add ->
          out.setChangePeer(changePeer(ConfChangeType.AddLearnerNode, add.peer()));
      case ScheduleCommand.Action.AddVoter add ->
          out.setChangePeer(changePeer(ConfChangeType.AddNode, add.peer()));
      case ScheduleCommand.Action.ChangePeerV2(var voter, var learner) ->
          out.setChangePeerV2(
              ChangePeerV2.newBuilder()
                  .addChanges(changePeer(ConfChangeType.AddNode, voter))
                  .addChanges(changePeer(ConfChangeType.AddLearnerNode, learner)));
      case ScheduleCommand.Action.RemovePeer remove ->
          out.setChangePeer(changePeer(ConfChangeType.RemoveNode, remove.peer()));
      case ScheduleCommand.Action.Merge merge ->
          out.setMerge(Merge.newBuilder().setTarget(RegionCodec.toProto(merge.target())));
      case ScheduleCommand.Action.TransferLeader transfer -> {
        var peer = RegionCodec.toProto(transfer.peer());
        out.setTransferLeader(TransferLeader.newBuilder().setPeer(peer).addPeers(peer));
      }
      case ScheduleCommand.Action.Split split ->
          out.setSplitRegion(
              SplitRegion.newBuilder()
                  .setPolicy(toProto(split.policy()))
                  .addAllKeys(split.keys().stream().map(RegionCodec::bytes).toList()));
    }
    return out.build();
  }

  private static CheckPolicy toProto(SplitPolicy policy) {
    return switch (policy) {
      case SCAN -> CheckPolicy.SCAN;
      case APPROXIMATE -> CheckPolicy.APPROXIMATE;
      case USE_KEYS -> CheckPolicy.USEKEY;
    };
  }

  private static ChangePeer changePeer(ConfChangeType type, Peer peer) {
    return ChangePeer.newBuilder().setChangeType(type).setPeer(RegionCodec.toProto(peer)).build();
  }
}
