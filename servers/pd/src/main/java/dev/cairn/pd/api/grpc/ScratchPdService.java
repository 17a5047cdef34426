package dev.cairn.pd.api.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.tso.TsoAllocator;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.BatchScanRegionsResponse;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.QueryRegionResponse;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;

/// For the warm-up: the handlers of [PdService] that clients wait for, over a cluster of one Region
/// that exists only in `meta`. Thread-safe.
final class ScratchPdService extends PDGrpc.PDImplBase {
  /// No cluster has a negative id, so no client of one gets a timestamp here.
  static final long CLUSTER_ID = -1;

  static final long REGION_ID = 2;
  private static final Duration TSO_WINDOW = Duration.ofSeconds(3);

  private final RpcDispatcher dispatcher;
  private final TsoAllocator oracle;
  private final RegionHandler regions;
  private final QueryRegionHandler queries;

  ScratchPdService(
      MetaStore meta, Clock clock, PdService.Threads threads, Consumer<Throwable> onFatal) {
    oracle = new TsoAllocator(meta, clock, TSO_WINDOW, () -> true);
    oracle.updateBoundIfNeeded();
    var driver =
        new PlacementDriver(
            meta,
            oracle.clock(),
            new IdAllocator(meta),
            ScheduleConfig.DEFAULT,
            ReplicationConfig.DEFAULT);
    var store = Store.newBuilder().setId(1).setAddress("warm-up.invalid:1").build();
    var leader = Peer.newBuilder().setId(3).setStoreId(store.getId());
    var region =
        Region.newBuilder()
            .setId(REGION_ID)
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
            .addPeers(leader)
            .build();
    var _ =
        driver.bootstrap(
            MetapbCodec.fromProto(store), MetapbCodec.fromProto(region), StoreSettings.UNKNOWN);
    var _ =
        driver.regionHeartbeat(
            PdpbCodec.fromProto(
                RegionHeartbeatRequest.newBuilder().setRegion(region).setLeader(leader).build()));
    dispatcher = new RpcDispatcher(CLUSTER_ID, driver::isBootstrapped, threads, onFatal);
    regions = new RegionHandler(dispatcher, driver, List.of());
    queries = new QueryRegionHandler(dispatcher, driver, regions);
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> out) {
    return new TsoStreamHandler(dispatcher, oracle, out);
  }

  @Override
  public StreamObserver<QueryRegionRequest> queryRegion(StreamObserver<QueryRegionResponse> out) {
    return queries.openStream(out);
  }

  @Override
  public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.get(request));
  }

  @Override
  public void getRegionByID(GetRegionByIDRequest request, StreamObserver<GetRegionResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.getById(request));
  }

  @Override
  public void scanRegions(ScanRegionsRequest request, StreamObserver<ScanRegionsResponse> out) {
    dispatcher.respondOnSlowQueryPool(
        request.getHeader(), out, call -> regions.scan(request, call));
  }

  @Override
  public void batchScanRegions(
      BatchScanRegionsRequest request, StreamObserver<BatchScanRegionsResponse> out) {
    dispatcher.respondOnSlowQueryPool(
        request.getHeader(), out, call -> regions.batchScan(request, call));
  }
}
