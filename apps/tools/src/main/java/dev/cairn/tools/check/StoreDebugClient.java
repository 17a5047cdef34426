package dev.cairn.tools.check;

import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.server.region.PeerProperties;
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

/// A blocking client of one store's Debug service. Thread-safe. Errors and timeouts throw
/// `StatusRuntimeException`.
final class StoreDebugClient {
  private final ManagedChannel channel;
  private final Duration callTimeout;

  StoreDebugClient(ManagedChannel channel, Duration callTimeout) {
    this.channel = channel;
    this.callTimeout = callTimeout;
  }

  private DebugGrpc.DebugBlockingStub stub() {
    return DebugGrpc.newBlockingStub(channel)
        .withDeadlineAfter(callTimeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// The IDs of the Regions with a peer on this store.
  List<Long> regions() {
    return stub()
        .getAllRegionsInStore(GetAllRegionsInStoreRequest.getDefaultInstance())
        .getRegionsList();
  }

  /// The store's peer of a Region; empty if it has none.
  Optional<ClusterView.PeerView> peer(long region) {
    try {
      var info = stub().regionInfo(RegionInfoRequest.newBuilder().setRegionId(region).build());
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
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// The in-memory state of the store's peer of a Region.
  PeerProperties properties(long region) {
    return PeerProperties.fromProto(
        stub()
            .getRegionProperties(
                GetRegionPropertiesRequest.newBuilder().setRegionId(region).build()));
  }

  /// Makes all peers of a Region that this store leads compute a checksum at one log index. Returns
  /// when the leader has applied that entry.
  void takeChecksum(long region) {
    var _ =
        stub()
            .checkRegionConsistency(
                RegionConsistencyCheckRequest.newBuilder().setRegionId(region).build());
  }
}
