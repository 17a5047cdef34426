package dev.cairn.tools.check;

import dev.cairn.server.region.PeerProperties;
import dev.cairn.store.region.RegionCodec;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetAllRegionsInStoreRequest;
import kvproto.debugpb.GetRegionPropertiesRequest;
import kvproto.debugpb.RegionConsistencyCheckRequest;
import kvproto.debugpb.RegionInfoRequest;
import kvproto.raft_serverpb.PeerState;

/// Asks one store about its peers. Blocks; thread-safe. What the store refuses or does not answer
/// in time is thrown as `StatusRuntimeException`.
final class StoreDebug {
  private final ManagedChannel channel;
  private final Duration callTimeout;

  StoreDebug(ManagedChannel channel, Duration callTimeout) {
    this.channel = channel;
    this.callTimeout = callTimeout;
  }

  private DebugGrpc.DebugBlockingStub calls() {
    return DebugGrpc.newBlockingStub(channel)
        .withDeadlineAfter(callTimeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// The Regions of which it has a peer.
  List<Long> regions() {
    return calls()
        .getAllRegionsInStore(GetAllRegionsInStoreRequest.getDefaultInstance())
        .getRegionsList();
  }

  /// What its peer of that Region is; empty if it has none (any more).
  Optional<ClusterView.PeerView> peer(long region) {
    try {
      var info = calls().regionInfo(RegionInfoRequest.newBuilder().setRegionId(region).build());
      var properties = properties(region);
      var local = info.getRegionLocalState();
      boolean hasData = info.hasRegionLocalState() && local.getState() != PeerState.Tombstone;
      if (!hasData && properties.peer() == 0) {
        return Optional.empty();
      }
      long stored = local.getRemovedRecordsCount() > 0 ? local.getRemovedRecords(0).getId() : 0;
      return Optional.of(
          new ClusterView.PeerView(
              properties.peer() != 0 ? properties.peer() : stored,
              hasData ? RegionCodec.fromProto(local.getRegion()) : null,
              local.getState(),
              info.getRaftApplyState().getAppliedIndex(),
              properties));
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /// What its peer of that Region says of itself.
  PeerProperties properties(long region) {
    return PeerProperties.fromProto(
        calls()
            .getRegionProperties(
                GetRegionPropertiesRequest.newBuilder().setRegionId(region).build()));
  }

  /// Lets all peers of a Region that this store leads take a checksum at the same place of the log;
  /// returns when that is applied here.
  void takeChecksum(long region) {
    var _ =
        calls()
            .checkRegionConsistency(
                RegionConsistencyCheckRequest.newBuilder().setRegionId(region).build());
  }
}
