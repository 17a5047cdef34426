package dev.cairn.pd.api.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.pd.api.grpc.etcd.GlobalConfigHandler;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.tso.ExternalTimestamp;
import dev.cairn.pd.service.tso.TsoAllocator;
import io.grpc.stub.StreamObserver;
import java.util.List;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AllocIDResponse;
import kvproto.pdpb.AskBatchSplitRequest;
import kvproto.pdpb.AskBatchSplitResponse;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.BatchScanRegionsResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.BootstrapResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetClusterConfigRequest;
import kvproto.pdpb.GetClusterConfigResponse;
import kvproto.pdpb.GetClusterInfoRequest;
import kvproto.pdpb.GetClusterInfoResponse;
import kvproto.pdpb.GetExternalTimestampRequest;
import kvproto.pdpb.GetExternalTimestampResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetMinTSRequest;
import kvproto.pdpb.GetMinTSResponse;
import kvproto.pdpb.GetOperatorRequest;
import kvproto.pdpb.GetOperatorResponse;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.IsBootstrappedRequest;
import kvproto.pdpb.IsBootstrappedResponse;
import kvproto.pdpb.LoadGlobalConfigRequest;
import kvproto.pdpb.LoadGlobalConfigResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutClusterConfigRequest;
import kvproto.pdpb.PutClusterConfigResponse;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.PutStoreResponse;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.QueryRegionResponse;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.ReportBatchSplitRequest;
import kvproto.pdpb.ReportBatchSplitResponse;
import kvproto.pdpb.ReportBucketsRequest;
import kvproto.pdpb.ReportBucketsResponse;
import kvproto.pdpb.ReportMinResolvedTsRequest;
import kvproto.pdpb.ReportMinResolvedTsResponse;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import kvproto.pdpb.ScatterRegionRequest;
import kvproto.pdpb.ScatterRegionResponse;
import kvproto.pdpb.SetExternalTimestampRequest;
import kvproto.pdpb.SetExternalTimestampResponse;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import kvproto.pdpb.SplitAndScatterRegionsResponse;
import kvproto.pdpb.SplitRegionsRequest;
import kvproto.pdpb.SplitRegionsResponse;
import kvproto.pdpb.StoreGlobalConfigRequest;
import kvproto.pdpb.StoreGlobalConfigResponse;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import kvproto.pdpb.WatchGlobalConfigRequest;
import kvproto.pdpb.WatchGlobalConfigResponse;

/// The `pdpb.PD` service on the leader. Routes each RPC to its handler and thread pool; other RPCs
/// return UNIMPLEMENTED unless an extension serves them, as GC does. Thread-safe.
public final class PdService extends PDGrpc.PDImplBase {
  private final RpcDispatcher dispatcher;
  private final PlacementDriver driver;
  private final TsoAllocator oracle;
  private final ExternalTimestamp externalTimestamp;
  private final ClusterConfigHandler clusterConfig;
  private final MemberDiscoveryHandler discovery;
  private final StoreHandler stores;
  private final RegionHandler regions;
  private final SplitScatterHandler splitScatter;
  private final QueryRegionHandler queries;

  private final GlobalConfigHandler globalConfig;
  private final HeartbeatStreams heartbeats;

  /// The leader's components that the RPCs use.
  ///
  /// @param version PD's version, `x.y.z`
  public record Components(
      Clock clock,
      Membership membership,
      PlacementDriver driver,
      TsoAllocator oracle,
      ExternalTimestamp externalTimestamp,
      IdAllocator ids,
      KeyspaceManager keyspaces,
      FormatCoordinator formats,
      List<HeartbeatListener> listeners,
      EtcdStore etcd,
      String version) {}

  /// The pools for RPCs that must not block an event loop.
  ///
  /// @param commitPool for RPCs that wait for a metadata commit
  /// @param slowQueryPool for slow queries
  public record Threads(Loops.Pool commitPool, Loops.Pool slowQueryPool) {}

  /// `jobLoop` runs split and scatter jobs and resumes throttled heartbeat streams.
  public PdService(Components components, RpcDispatcher dispatcher, Loop jobLoop) {
    this.dispatcher = dispatcher;
    this.driver = components.driver;
    this.oracle = components.oracle;
    this.externalTimestamp = components.externalTimestamp;
    this.clusterConfig =
        new ClusterConfigHandler(dispatcher, components.driver, components.membership);
    this.discovery = new MemberDiscoveryHandler(components.membership, components.version);
    this.stores =
        new StoreHandler(
            dispatcher,
            components.driver,
            components.ids,
            components.version,
            components.formats,
            components.listeners);
    this.regions = new RegionHandler(dispatcher, components.driver, components.listeners);
    this.queries = new QueryRegionHandler(dispatcher, components.driver, regions);
    this.globalConfig = new GlobalConfigHandler(components.etcd);
    this.heartbeats =
        new HeartbeatStreams(
            dispatcher, components.driver, components.listeners, components.clock, jobLoop);
    this.splitScatter =
        new SplitScatterHandler(dispatcher, components.driver, jobLoop, heartbeats::send);
  }

  /// Ends the query streams and fails pending split and scatter RPCs. Call after the job loop has
  /// stopped.
  public void close() {
    splitScatter.close();
    queries.close();
  }

  /// The streams that carry scheduling commands to stores.
  public HeartbeatStreams heartbeats() {
    return heartbeats;
  }

  /// The header is not checked, as clients call this before they know the cluster id.
  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    FollowerService.respond(out, discovery::getMembers);
  }

  /// The header is not checked, as clients call this before they know the cluster id.
  @Override
  public void getClusterInfo(
      GetClusterInfoRequest request, StreamObserver<GetClusterInfoResponse> out) {
    FollowerService.respond(out, discovery::getClusterInfo);
  }

  @Override
  public void getClusterConfig(
      GetClusterConfigRequest request, StreamObserver<GetClusterConfigResponse> out) {
    dispatcher.respond(request.getHeader(), out, clusterConfig::getConfig);
  }

  @Override
  public void putClusterConfig(
      PutClusterConfigRequest request, StreamObserver<PutClusterConfigResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(), out, () -> clusterConfig.putConfig(request));
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> out) {
    return new TsoStreamHandler(dispatcher, oracle, out);
  }

  @Override
  public void bootstrap(BootstrapRequest request, StreamObserver<BootstrapResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> stores.bootstrap(request));
  }

  @Override
  public void isBootstrapped(
      IsBootstrappedRequest request, StreamObserver<IsBootstrappedResponse> out) {
    dispatcher.respond(request.getHeader(), out, stores::isBootstrapped);
  }

  @Override
  public StreamObserver<QueryRegionRequest> queryRegion(StreamObserver<QueryRegionResponse> out) {
    return queries.openStream(out);
  }

  @Override
  public void allocID(AllocIDRequest request, StreamObserver<AllocIDResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> stores.allocId(request));
  }

  @Override
  public void getStore(GetStoreRequest request, StreamObserver<GetStoreResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> stores.get(request));
  }

  @Override
  public void putStore(PutStoreRequest request, StreamObserver<PutStoreResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> stores.put(request));
  }

  @Override
  public void getAllStores(GetAllStoresRequest request, StreamObserver<GetAllStoresResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> stores.getAll(request));
  }

  @Override
  public void storeHeartbeat(
      StoreHeartbeatRequest request, StreamObserver<StoreHeartbeatResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> stores.heartbeat(request));
  }

  @Override
  public void reportMinResolvedTS(
      ReportMinResolvedTsRequest request, StreamObserver<ReportMinResolvedTsResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> stores.reportMinResolvedTs(request));
  }

  @Override
  public StreamObserver<RegionHeartbeatRequest> regionHeartbeat(
      StreamObserver<RegionHeartbeatResponse> out) {
    return heartbeats.open(out);
  }

  @Override
  public StreamObserver<ReportBucketsRequest> reportBuckets(
      StreamObserver<ReportBucketsResponse> out) {
    return new ReportBucketsStream(dispatcher, driver, out);
  }

  @Override
  public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.get(request));
  }

  @Override
  public void getPrevRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.getPrev(request));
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
  public void askBatchSplit(
      AskBatchSplitRequest request, StreamObserver<AskBatchSplitResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> regions.askSplit(request));
  }

  @Override
  public void reportBatchSplit(
      ReportBatchSplitRequest request, StreamObserver<ReportBatchSplitResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.reportSplit(request));
  }

  @Override
  public void batchScanRegions(
      BatchScanRegionsRequest request, StreamObserver<BatchScanRegionsResponse> out) {
    dispatcher.respondOnSlowQueryPool(
        request.getHeader(), out, call -> regions.batchScan(request, call));
  }

  @Override
  public void splitRegions(SplitRegionsRequest request, StreamObserver<SplitRegionsResponse> out) {
    splitScatter.split(request, out);
  }

  @Override
  public void splitAndScatterRegions(
      SplitAndScatterRegionsRequest request, StreamObserver<SplitAndScatterRegionsResponse> out) {
    splitScatter.splitAndScatter(request, out);
  }

  @Override
  public void scatterRegion(
      ScatterRegionRequest request, StreamObserver<ScatterRegionResponse> out) {
    splitScatter.scatter(request, out);
  }

  @Override
  public void getOperator(GetOperatorRequest request, StreamObserver<GetOperatorResponse> out) {
    dispatcher.respond(request.getHeader(), out, () -> regions.getOperator(request));
  }

  /// There is only one TSO, so its next timestamp is the minimum. That may need to persist a new
  /// window.
  @Override
  public void getMinTS(GetMinTSRequest request, StreamObserver<GetMinTSResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            GetMinTSResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setTimestamp(PdpbCodec.timestamp(oracle.next(1)))
                .build());
  }

  @Override
  public void getExternalTimestamp(
      GetExternalTimestampRequest request, StreamObserver<GetExternalTimestampResponse> out) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () ->
            GetExternalTimestampResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setTimestamp(externalTimestamp.get())
                .build());
  }

  @Override
  public void setExternalTimestamp(
      SetExternalTimestampRequest request, StreamObserver<SetExternalTimestampResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> {
          var response = SetExternalTimestampResponse.newBuilder().setHeader(dispatcher.okHeader());
          try {
            externalTimestamp.advance(request.getTimestamp(), oracle.next(1));
          } catch (IllegalArgumentException failure) {
            var message = String.valueOf(failure.getMessage());
            response.setHeader(dispatcher.errorHeader(ErrorType.INVALID_VALUE, message));
          }
          return response.build();
        });
  }

  @Override
  public void storeGlobalConfig(
      StoreGlobalConfigRequest request, StreamObserver<StoreGlobalConfigResponse> out) {
    globalConfig.store(request, out);
  }

  @Override
  public void loadGlobalConfig(
      LoadGlobalConfigRequest request, StreamObserver<LoadGlobalConfigResponse> out) {
    globalConfig.load(request, out);
  }

  @Override
  public void watchGlobalConfig(
      WatchGlobalConfigRequest request, StreamObserver<WatchGlobalConfigResponse> out) {
    globalConfig.watch(request, out);
  }
}
