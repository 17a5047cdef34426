package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import kvproto.cairnpb.QuotaGrpc;
import kvproto.cairnpb.QuotaHeartbeatRequest;
import kvproto.cairnpb.QuotaHeartbeatResponse;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import kvproto.keyspacepb.LoadKeyspaceRequest;
import kvproto.keyspacepb.LoadKeyspaceResponse;
import kvproto.metapb.Store;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AllocIDResponse;
import kvproto.pdpb.AskBatchSplitRequest;
import kvproto.pdpb.AskBatchSplitResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.BootstrapResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GCState;
import kvproto.pdpb.GetAllKeyspacesGCStatesRequest;
import kvproto.pdpb.GetAllKeyspacesGCStatesResponse;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetGCSafePointRequest;
import kvproto.pdpb.GetGCSafePointResponse;
import kvproto.pdpb.GetGCStateRequest;
import kvproto.pdpb.GetGCStateResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.IsBootstrappedRequest;
import kvproto.pdpb.IsBootstrappedResponse;
import kvproto.pdpb.KeyspaceScope;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.PutStoreResponse;
import kvproto.pdpb.Region;
import kvproto.pdpb.ReportBatchSplitRequest;
import kvproto.pdpb.ReportBatchSplitResponse;
import kvproto.pdpb.ReportMinResolvedTsRequest;
import kvproto.pdpb.ReportMinResolvedTsResponse;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import kvproto.pdpb.SplitAndScatterRegionsResponse;
import kvproto.pdpb.SplitID;
import kvproto.pdpb.SplitRegionsRequest;
import kvproto.pdpb.SplitRegionsResponse;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.StoreReport;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An asynchronous PD client. Thread-safe; only [#await] and [#close] block.
///
/// A future fails with [CairnException]: PD_UNREACHABLE if no leader responds before the deadline,
/// CLUSTER_MISMATCH if PD belongs to another cluster, [PdRefusedException] if the response header
/// has an error, and REQUEST_FAILED otherwise.
public final class PdClient implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PdClient.class);

  private final Env env;
  private final EventLoops ioThread;
  private final ChannelPool channels;
  private final PdClientConfig config;
  private final Loop loop;
  private final PdLeaderDiscovery discovery;
  private final PdCaller caller;
  private final TsoStream timestamps;
  private final List<PdStream<?, ?>> streams = new ArrayList<>();

  private PdClient(Env env, EventLoops ioThread, ChannelPool channels, PdClientConfig config) {
    this.env = env;
    this.ioThread = ioThread;
    this.channels = channels.on(ioThread);
    this.config = config;
    this.loop = ioThread.loop(PdClient::onLoopFailure);
    this.discovery = new PdLeaderDiscovery(loop, env.clock(), this.channels, config);
    this.caller = new PdCaller(loop, env.clock(), env.random(), this.channels, config, discovery);
    this.timestamps =
        new TsoStream(
            loop,
            env.clock(),
            config,
            discovery,
            listener -> stream(PDGrpc.getTsoMethod(), listener));
  }

  /// Creates a client that connects on first use with the settings of `channels`. It has its own
  /// I/O thread, so that TSO requests do not wait behind other traffic.
  public static PdClient open(Env env, ChannelPool channels, PdClientConfig config) {
    return new PdClient(env, EventLoops.open("pd-client", 1), channels, config);
  }

  /// Creates a client on one of `eventLoops`, which `channels` also use. A request that waits for a
  /// timestamp can then be sent by the thread that receives it, without waking another.
  public static PdClient openOn(
      EventLoops eventLoops, Env env, ChannelPool channels, PdClientConfig config) {
    return new PdClient(env, eventLoops.one(), channels, config);
  }

  private static void onLoopFailure(Throwable thrown) {
    log.atError()
        .setCause(thrown)
        .log("PD client stopped because of a bug and can no longer reach PD; restart the process");
  }

  /// Blocks for the result and rethrows a failure. For startup and tools.
  public static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException interrupted) {
      throw Interrupts.failure("interrupted while waiting for PD", interrupted);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof CairnException cause) {
        throw cause;
      }
      throw new CairnException(ErrorCode.REQUEST_FAILED, "a call to PD failed", failed);
    }
  }

  /// Describes why PD is not responding, for a caller that stops waiting before a call has failed.
  public String describeOutage() {
    if (deniesAccess()) {
      return "PD denied access: " + lastFailure().orElse("");
    }
    return "PD at "
        + String.join(", ", config.endpoints())
        + " did not respond in time: "
        + lastFailure().orElse("no response");
  }

  /// Why the latest attempt failed, if one has since the leader was last found.
  public Optional<String> lastFailure() {
    return discovery.lastFailure();
  }

  /// A client URL of each member that PD last listed; empty before its first response.
  public List<String> memberAddresses() {
    return discovery.currentMembers();
  }

  /// Whether PD is unreachable because it refuses this process's certificate or role.
  public boolean deniesAccess() {
    return discovery.deniesAccess();
  }

  /// Replaces the observer of this client's calls.
  public void setCallListener(PdCallListener listener) {
    caller.setListener(listener);
  }

  /// Sends the leader a call for which this class has no method. It must be safe to repeat.
  public <Q, R> CompletableFuture<R> call(PdCall<Q, R> call) {
    return caller.call(call);
  }

  /// The same, with other retries than the client's.
  public <Q, R> CompletableFuture<R> call(PdCall<Q, R> call, PdRetries retries) {
    return caller.call(call, retries);
  }

  /// PD's members and their leader.
  public CompletableFuture<GetMembersResponse> members() {
    return caller.call(
        new PdCall<>(
            PDGrpc.getGetMembersMethod(),
            header -> GetMembersRequest.newBuilder().setHeader(header).build(),
            GetMembersResponse::getHeader));
  }

  /// The cluster's id.
  public CompletableFuture<Long> clusterId() {
    return members().thenApply(response -> response.getHeader().getClusterId());
  }

  /// Whether the cluster is bootstrapped.
  public CompletableFuture<Boolean> isBootstrapped() {
    return bootstrapState().thenApply(IsBootstrappedResponse::getBootstrapped);
  }

  /// Whether PD says that the stores use API V2. It does not before the first store has started,
  /// nor does the PD of TiKV.
  public CompletableFuture<Boolean> isApiV2() {
    return bootstrapState().thenApply(IsBootstrappedResponse::getCairnIsApiV2);
  }

  private CompletableFuture<IsBootstrappedResponse> bootstrapState() {
    return caller.call(
        new PdCall<>(
            PDGrpc.getIsBootstrappedMethod(),
            header -> IsBootstrappedRequest.newBuilder().setHeader(header).build(),
            IsBootstrappedResponse::getHeader));
  }

  /// Bootstraps the cluster. Returns false if it is already bootstrapped, including by an earlier
  /// attempt of this call whose response was lost; PD then has the Region given here.
  public CompletableFuture<Boolean> bootstrap(Store store, kvproto.metapb.Region region) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getBootstrapMethod(),
                header ->
                    BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(store)
                        .setRegion(region)
                        .build(),
                BootstrapResponse::getHeader))
        .handle((response, thrown) -> {
          if (thrown instanceof PdRefusedException refused
              && refused.type() == ErrorType.ALREADY_BOOTSTRAPPED) {
            return false;
          }
          rethrow(thrown);
          return true;
        });
  }

  private static void rethrow(@Nullable Throwable thrown) {
    if (thrown instanceof CairnException failure) {
      throw failure;
    }
    if (thrown != null) {
      throw new CompletionException(thrown);
    }
  }

  /// Allocates a new unique id.
  public CompletableFuture<Long> allocateId() {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getAllocIDMethod(),
                header -> AllocIDRequest.newBuilder().setHeader(header).setCount(1).build(),
                AllocIDResponse::getHeader))
        .thenApply(AllocIDResponse::getId);
  }

  /// Registers a store or updates its metadata.
  public CompletableFuture<PutStoreResponse> putStore(Store store) {
    return caller.call(
        new PdCall<>(
            PDGrpc.getPutStoreMethod(),
            header -> PutStoreRequest.newBuilder().setHeader(header).setStore(store).build(),
            PutStoreResponse::getHeader));
  }

  /// Loads an API V2 keyspace. PD first splits off Regions for it if it has none.
  public CompletableFuture<KeyspaceMeta> keyspace(String name) {
    return caller
        .call(
            new PdCall<>(
                KeyspaceGrpc.getLoadKeyspaceMethod(),
                header -> LoadKeyspaceRequest.newBuilder().setHeader(header).setName(name).build(),
                LoadKeyspaceResponse::getHeader))
        .thenApply(LoadKeyspaceResponse::getKeyspace);
  }

  /// Whether clients may use the keyspace. Fails like [#keyspace].
  public CompletableFuture<Boolean> isKeyspaceEnabled(String name) {
    return keyspace(name).thenApply(meta -> meta.getState() == KeyspaceState.ENABLED);
  }

  /// Looks up a store by id.
  public CompletableFuture<StoreLookup> store(long id) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetStoreMethod(),
                header -> GetStoreRequest.newBuilder().setHeader(header).setStoreId(id).build(),
                GetStoreResponse::getHeader))
        .handle((response, thrown) -> GetStoreResponseParser.parse(id, response, thrown));
  }

  /// All stores, including tombstones if `withTombstones`.
  public CompletableFuture<List<Store>> stores(boolean withTombstones) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetAllStoresMethod(),
                header ->
                    GetAllStoresRequest.newBuilder()
                        .setHeader(header)
                        .setExcludeTombstoneStores(!withTombstones)
                        .build(),
                GetAllStoresResponse::getHeader))
        .thenApply(GetAllStoresResponse::getStoresList);
  }

  /// The Region that holds `key`.
  public CompletableFuture<Optional<Region>> region(ByteString key) {
    return region(PDGrpc.getGetRegionMethod(), key);
  }

  private CompletableFuture<Optional<Region>> region(
      MethodDescriptor<GetRegionRequest, GetRegionResponse> method, ByteString key) {
    return caller
        .call(
            new PdCall<>(
                method,
                header -> GetRegionRequest.newBuilder().setHeader(header).setRegionKey(key).build(),
                GetRegionResponse::getHeader))
        .thenApply(PdClient::region);
  }

  /// The Region with that id.
  public CompletableFuture<Optional<Region>> region(long id) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetRegionByIDMethod(),
                header ->
                    GetRegionByIDRequest.newBuilder().setHeader(header).setRegionId(id).build(),
                GetRegionResponse::getHeader))
        .thenApply(PdClient::region);
  }

  private static Optional<Region> region(GetRegionResponse response) {
    if (!response.hasRegion() || response.getRegion().getId() == 0) {
      return Optional.empty();
    }
    var region =
        Region.newBuilder()
            .setRegion(response.getRegion())
            .addAllDownPeers(response.getDownPeersList())
            .addAllPendingPeers(response.getPendingPeersList());
    if (response.hasLeader()) {
      region.setLeader(response.getLeader());
    }
    return Optional.of(region.build());
  }

  /// The Regions from the one that holds `start` up to `end` (exclusive; empty means unbounded), in
  /// key order. At most `limit`; 0 means no limit.
  public CompletableFuture<List<Region>> scanRegions(ByteString start, ByteString end, int limit) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getScanRegionsMethod(),
                header ->
                    ScanRegionsRequest.newBuilder()
                        .setHeader(header)
                        .setStartKey(start)
                        .setEndKey(end)
                        .setLimit(limit)
                        .build(),
                ScanRegionsResponse::getHeader),
            // Long jobs, such as a restore, route all their requests by these results.
            PdRetries.forJob(config.callTimeout(), config.attemptTimeout()))
        .thenApply(ScanRegionsResponse::getRegionsList);
  }

  /// Allocates ids for `count` new Regions to be split from `region`.
  public CompletableFuture<List<SplitID>> askSplit(kvproto.metapb.Region region, int count) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getAskBatchSplitMethod(),
                header ->
                    AskBatchSplitRequest.newBuilder()
                        .setHeader(header)
                        .setRegion(region)
                        .setSplitCount(count)
                        .build(),
                AskBatchSplitResponse::getHeader))
        .thenApply(AskBatchSplitResponse::getIdsList);
  }

  /// Asks PD to split Regions at `keys`, given in PD's key encoding, and optionally to scatter
  /// them.
  ///
  /// @return the percentage completed within `retries` retries
  public CompletableFuture<Long> splitRegions(List<ByteString> keys, int retries, boolean scatter) {
    return scatter ? splitAndScatter(keys, retries) : splitRegions(keys, retries);
  }

  private CompletableFuture<Long> splitRegions(List<ByteString> keys, int retries) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getSplitRegionsMethod(),
                header ->
                    SplitRegionsRequest.newBuilder()
                        .setHeader(header)
                        .addAllSplitKeys(keys)
                        .setRetryLimit(retries)
                        .build(),
                SplitRegionsResponse::getHeader))
        .thenApply(SplitRegionsResponse::getFinishedPercentage);
  }

  private CompletableFuture<Long> splitAndScatter(List<ByteString> keys, int retries) {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getSplitAndScatterRegionsMethod(),
                header ->
                    SplitAndScatterRegionsRequest.newBuilder()
                        .setHeader(header)
                        .addAllSplitKeys(keys)
                        .setRetryLimit(retries)
                        .build(),
                SplitAndScatterRegionsResponse::getHeader))
        .thenApply(response ->
            Math.min(
                response.getSplitFinishedPercentage(), response.getScatterFinishedPercentage()));
  }

  /// Reports the Regions that resulted from a split, in key order.
  public CompletableFuture<ReportBatchSplitResponse> reportSplit(
      List<kvproto.metapb.Region> regions) {
    return caller.call(
        new PdCall<>(
            PDGrpc.getReportBatchSplitMethod(),
            header ->
                ReportBatchSplitRequest.newBuilder()
                    .setHeader(header)
                    .addAllRegions(regions)
                    .build(),
            ReportBatchSplitResponse::getHeader));
  }

  /// Sends a store heartbeat, with the report of all peers if PD requested it.
  public CompletableFuture<StoreHeartbeatResponse> storeHeartbeat(
      StoreStats stats, @Nullable StoreReport peers) {
    return caller.call(
        new PdCall<>(
            PDGrpc.getStoreHeartbeatMethod(),
            header -> {
              var request = StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats);
              return (peers == null ? request : request.setStoreReport(peers)).build();
            },
            StoreHeartbeatResponse::getHeader));
  }

  /// The GC safe point: versions overwritten before it may be deleted.
  public CompletableFuture<Long> gcSafePoint() {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetGCSafePointMethod(),
                header -> GetGCSafePointRequest.newBuilder().setHeader(header).build(),
                GetGCSafePointResponse::getHeader))
        .thenApply(GetGCSafePointResponse::getSafePoint);
  }

  /// The GC safe point that applies to a keyspace.
  public CompletableFuture<Long> gcSafePoint(int keyspaceId) {
    var request =
        GetGCStateRequest.newBuilder()
            .setKeyspaceScope(KeyspaceScope.newBuilder().setKeyspaceId(keyspaceId))
            .setExcludeGcBarriers(true);
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetGCStateMethod(),
                header -> request.setHeader(header).build(),
                GetGCStateResponse::getHeader))
        .thenApply(response -> response.getGcState().getGcSafePoint());
  }

  /// The GC states of the cluster and of all keyspaces, without barriers.
  public CompletableFuture<List<GCState>> gcStates() {
    return caller
        .call(
            new PdCall<>(
                PDGrpc.getGetAllKeyspacesGCStatesMethod(),
                header ->
                    GetAllKeyspacesGCStatesRequest.newBuilder()
                        .setHeader(header)
                        .setExcludeGcBarriers(true)
                        .setExcludeGlobalGcBarriers(true)
                        .build(),
                GetAllKeyspacesGCStatesResponse::getHeader))
        .thenApply(GetAllKeyspacesGCStatesResponse::getGcStatesList);
  }

  /// Reports the minimum resolved ts of the Regions that the store leads.
  public CompletableFuture<ReportMinResolvedTsResponse> reportResolved(long store, long timestamp) {
    return caller.call(
        new PdCall<>(
            PDGrpc.getReportMinResolvedTSMethod(),
            header ->
                ReportMinResolvedTsRequest.newBuilder()
                    .setHeader(header)
                    .setStoreId(store)
                    .setMinResolvedTs(timestamp)
                    .build(),
            ReportMinResolvedTsResponse::getHeader));
  }

  /// Gets a timestamp from the TSO, greater than all earlier ones: Unix milliseconds in the upper
  /// 46 bits and a logical counter in the lower 18.
  public CompletableFuture<Long> timestamp() {
    return timestamps.next();
  }

  /// Reports a store's use of quotas, and returns its shares.
  public CompletableFuture<QuotaHeartbeatResponse> quotaHeartbeat(QuotaHeartbeatRequest request) {
    return call(PdCall.etcd(QuotaGrpc.getQuotaHeartbeatMethod(), request));
  }

  /// The calls for the log backup task.
  public LogTaskClient logTask() {
    return new LogTaskClient(caller);
  }

  /// Opens the stream of Region heartbeats; it lives as long as the client.
  public RegionHeartbeats regionHeartbeats(RegionHeartbeats.Listener listener) {
    var heartbeats = new RegionHeartbeats(loop, discovery, listener);
    loop.execute(() ->
        heartbeats.attach(
            stream(PDGrpc.getRegionHeartbeatMethod(), heartbeats.new StreamListener())));
    return heartbeats;
  }

  /// Opens the stream of bucket reports; it lives as long as the client.
  public BucketReports bucketReports() {
    var reports = new BucketReports(loop, discovery);
    loop.execute(() ->
        reports.attach(stream(PDGrpc.getReportBucketsMethod(), reports.new StreamListener())));
    return reports;
  }

  private <Q, R> PdStream<Q, R> stream(
      MethodDescriptor<Q, R> method, PdStream.Listener<R> listener) {
    var stream = new PdStream<>(loop, env.random(), channels, config, discovery, method, listener);
    streams.add(stream);
    return stream;
  }

  /// Closes the streams. Calls in progress fail.
  @Override
  public void close() {
    caller.close();
    timestamps.close();
    loop.execute(() -> streams.forEach(PdStream::close));
    loop.close();
    channels.close();
    ioThread.close();
  }
}
