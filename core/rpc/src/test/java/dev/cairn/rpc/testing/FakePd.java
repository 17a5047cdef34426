package dev.cairn.rpc.testing;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.placement.StoreLookup;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.FenceHeartbeatRequest;
import kvproto.cairnpb.FenceHeartbeatResponse;
import kvproto.cairnpb.FencesGrpc;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;
import kvproto.metapb.Region;
import kvproto.metapb.Store;
import kvproto.metapb.StoreState;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AllocIDResponse;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.BatchScanRegionsResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.BootstrapResponse;
import kvproto.pdpb.Error;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetGCSafePointRequest;
import kvproto.pdpb.GetGCSafePointResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetRegionByIDRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.IsBootstrappedRequest;
import kvproto.pdpb.IsBootstrappedResponse;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.PutStoreResponse;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.Timestamp;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import org.jspecify.annotations.Nullable;

/// An in-memory PD member on a loopback port. Tests set and read its fields, from any thread.
public final class FakePd extends PDGrpc.PDImplBase implements AutoCloseable {
  public static final long CLUSTER = 7;
  public static final long GC_SAFE_POINT = 42;

  public volatile long cluster = CLUSTER;
  public volatile String version = "8.5.0";
  public volatile String leaderAddress;
  public volatile boolean leads = true;
  public volatile @Nullable String newMember;
  public final AtomicLong nextId = new AtomicLong(1000);
  public final Map<Long, Store> stores = new ConcurrentHashMap<>();

  /// The error messages with which lookups of these stores fail.
  public final Map<Long, String> storeErrors = new ConcurrentHashMap<>();

  /// The Region of the bootstrap or of the latest heartbeat; null before either.
  public volatile @Nullable Region region;

  /// The result of every Region scan.
  public volatile List<kvproto.pdpb.Region> scannedRegions = List.of();

  public final AtomicInteger regionScans = new AtomicInteger();
  public volatile boolean lacksBatchScan;

  /// The physical time of timestamps.
  public volatile Clock clock = SystemEnv.create().clock();

  /// Whether it ignores requests for members and timestamps.
  public volatile boolean frozen;

  public volatile boolean rejectsStoreHeartbeats;

  /// Store lookups and timestamps are answered once this has completed.
  public volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  /// Fails all requests except those for members and Region heartbeats, also on an open stream.
  public volatile @Nullable Status failWith;

  /// The status with which a new call of the method with this name fails without effect, or OK.
  public volatile Function<String, Status> faults = _ -> Status.OK;

  public final AtomicInteger membersAsked = new AtomicInteger();
  public final AtomicInteger callsServed = new AtomicInteger();
  public final AtomicInteger storeLookups = new AtomicInteger();
  public final AtomicInteger registrations = new AtomicInteger();
  public final BlockingQueue<RegionHeartbeatRequest> heartbeats = new LinkedBlockingQueue<>();
  public final BlockingQueue<StreamObserver<RegionHeartbeatResponse>> heartbeatStreams =
      new LinkedBlockingQueue<>();

  /// The number of timestamps in each request.
  public final Queue<Integer> timestampBatches = new ConcurrentLinkedQueue<>();

  private final Queue<Status> refusals = new ConcurrentLinkedQueue<>();
  private final AtomicLong logical = new AtomicLong();
  private final FakeServer server;

  public FakePd() {
    server =
        new FakeServer(
            ServerInterceptors.intercept(this, new Faults()),
            new Time().bindService(),
            new NoFences().bindService());
    leaderAddress = server.address();
  }

  /// Takes each store's clock for the cluster's.
  private final class Time extends ClusterTimeGrpc.ClusterTimeImplBase {
    @Override
    public void timeHeartbeat(
        TimeHeartbeatRequest request, StreamObserver<TimeHeartbeatResponse> observer) {
      var response = TimeHeartbeatResponse.newBuilder().setHeader(header());
      FakeServer.respond(observer, response.setClusterUnixMs(request.getWallUnixMs()).build());
    }
  }

  private final class NoFences extends FencesGrpc.FencesImplBase {
    @Override
    public void fenceHeartbeat(
        FenceHeartbeatRequest request, StreamObserver<FenceHeartbeatResponse> observer) {
      FakeServer.respond(observer, FenceHeartbeatResponse.newBuilder().setHeader(header()).build());
    }
  }

  private final class Faults implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      var status = faults.apply(call.getMethodDescriptor().getBareMethodName());
      if (status.isOk()) {
        return next.startCall(call, headers);
      }
      call.close(status, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  public String address() {
    return server.address();
  }

  public int connections() {
    return server.connections();
  }

  /// Registers a store or changes its address.
  public void setStore(long id, String address) {
    stores.put(id, Store.newBuilder().setId(id).setAddress(address).build());
  }

  /// Makes a registered store a tombstone.
  public void remove(long store) {
    stores.computeIfPresent(
        store, (_, known) -> known.toBuilder().setState(StoreState.Tombstone).build());
  }

  /// Executes the next `calls` calls, but responds with `status`.
  public void refuseNext(int calls, Status status) {
    refusals.addAll(Collections.nCopies(calls, status));
  }

  @Override
  public void close() {
    server.close();
  }

  private ResponseHeader errorHeader(ErrorType type, String message) {
    return header().toBuilder()
        .setError(Error.newBuilder().setType(type).setMessage(message))
        .build();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setClusterId(cluster).build();
  }

  private <R> void respond(RequestHeader header, StreamObserver<R> observer, R response) {
    Status next = refusals.poll();
    Status status = next != null ? next : refuse(header);
    if (status != null) {
      observer.onError(status.asRuntimeException());
      return;
    }
    callsServed.incrementAndGet();
    observer.onNext(response);
    observer.onCompleted();
  }

  private @Nullable Status refuse(RequestHeader header) {
    if (failWith != null) {
      return failWith;
    }
    if (!leads) {
      return Status.UNAVAILABLE.withDescription("not leader");
    }
    return header.getClusterId() == cluster
        ? null
        : Status.FAILED_PRECONDITION.withDescription(
            "mismatch cluster id, need " + cluster + " but got " + header.getClusterId());
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> observer) {
    if (frozen) {
      return;
    }
    membersAsked.incrementAndGet();
    var leader =
        Member.newBuilder()
            .setName("pd")
            .setBinaryVersion(version)
            .setMemberId(1)
            .addClientUrls("http://" + leaderAddress)
            .build();
    var response =
        GetMembersResponse.newBuilder()
            .setHeader(header())
            .addMembers(leader)
            .setLeader(leader)
            .setCairnHasFences(true);
    if (newMember != null) {
      response.addMembers(
          Member.newBuilder().setName("new").setMemberId(2).addClientUrls("http://" + newMember));
    }
    observer.onNext(response.build());
    observer.onCompleted();
  }

  @Override
  public void allocID(AllocIDRequest request, StreamObserver<AllocIDResponse> observer) {
    respond(
        request.getHeader(),
        observer,
        AllocIDResponse.newBuilder()
            .setHeader(header())
            .setId(refuse(request.getHeader()) == null ? nextId.getAndIncrement() : 0)
            .setCount(request.getCount())
            .build());
  }

  @Override
  public void isBootstrapped(
      IsBootstrappedRequest request, StreamObserver<IsBootstrappedResponse> observer) {
    var response =
        IsBootstrappedResponse.newBuilder().setHeader(header()).setBootstrapped(region != null);
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void bootstrap(BootstrapRequest request, StreamObserver<BootstrapResponse> observer) {
    var header = header();
    if (region == null) {
      region = request.getRegion();
      stores.put(request.getStore().getId(), request.getStore());
    } else {
      header = errorHeader(ErrorType.ALREADY_BOOTSTRAPPED, "already");
    }
    var response = BootstrapResponse.newBuilder().setHeader(header);
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void putStore(PutStoreRequest request, StreamObserver<PutStoreResponse> observer) {
    stores.put(request.getStore().getId(), request.getStore());
    registrations.incrementAndGet();
    var response = PutStoreResponse.newBuilder().setHeader(header());
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void getStore(GetStoreRequest request, StreamObserver<GetStoreResponse> observer) {
    storeLookups.incrementAndGet();
    String error = storeErrors.get(request.getStoreId());
    if (error != null) {
      var trailers = new Metadata();
      if (error.endsWith("(tombstone)")) {
        trailers.put(StoreLookup.Tombstone.TRAILER, "true");
      }
      observer.onError(Status.UNKNOWN.withDescription(error).asRuntimeException(trailers));
      return;
    }
    var store = stores.getOrDefault(request.getStoreId(), Store.getDefaultInstance());
    var response = GetStoreResponse.newBuilder().setHeader(header()).setStore(store).build();
    var _ = gate.thenRun(() -> respond(request.getHeader(), observer, response));
  }

  @Override
  public void getAllStores(
      GetAllStoresRequest request, StreamObserver<GetAllStoresResponse> observer) {
    var response =
        GetAllStoresResponse.newBuilder().setHeader(header()).addAllStores(stores.values());
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void storeHeartbeat(
      StoreHeartbeatRequest request, StreamObserver<StoreHeartbeatResponse> observer) {
    var header = rejectsStoreHeartbeats ? errorHeader(ErrorType.UNKNOWN, "rejected") : header();
    var response = StoreHeartbeatResponse.newBuilder().setHeader(header);
    respond(request.getHeader(), observer, response.build());
  }

  /// Finds no Region for any key.
  @Override
  public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> observer) {
    var header = region == null ? errorHeader(ErrorType.NOT_BOOTSTRAPPED, "not yet") : header();
    var response = GetRegionResponse.newBuilder().setHeader(header);
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void getRegionByID(
      GetRegionByIDRequest request, StreamObserver<GetRegionResponse> observer) {
    var response = GetRegionResponse.newBuilder().setHeader(header());
    var known = region;
    if (known != null && known.getId() == request.getRegionId()) {
      response.setRegion(known);
    }
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public void scanRegions(
      ScanRegionsRequest request, StreamObserver<ScanRegionsResponse> observer) {
    regionScans.incrementAndGet();
    var found =
        regionsFrom(request.getStartKey())
            .limit(request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE);
    var response =
        ScanRegionsResponse.newBuilder().setHeader(header()).addAllRegions(found.toList());
    respond(request.getHeader(), observer, response.build());
  }

  /// Finds the first Region of each range.
  @Override
  public void batchScanRegions(
      BatchScanRegionsRequest request, StreamObserver<BatchScanRegionsResponse> observer) {
    if (lacksBatchScan) {
      super.batchScanRegions(request, observer);
      return;
    }
    var found =
        request.getRangesList().stream()
            .flatMap(range -> regionsFrom(range.getStartKey()).limit(1))
            .distinct();
    var response =
        BatchScanRegionsResponse.newBuilder().setHeader(header()).addAllRegions(found.toList());
    respond(request.getHeader(), observer, response.build());
  }

  private Stream<kvproto.pdpb.Region> regionsFrom(ByteString key) {
    return scannedRegions.stream()
        .filter(found -> {
          var end = found.getRegion().getEndKey();
          return end.isEmpty()
              || ByteString.unsignedLexicographicalComparator().compare(end, key) > 0;
        });
  }

  @Override
  public void getGCSafePoint(
      GetGCSafePointRequest request, StreamObserver<GetGCSafePointResponse> observer) {
    var response =
        GetGCSafePointResponse.newBuilder().setHeader(header()).setSafePoint(GC_SAFE_POINT);
    respond(request.getHeader(), observer, response.build());
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> observer) {
    var previous =
        new AtomicReference<CompletableFuture<?>>(CompletableFuture.completedFuture(null));
    return FakeServer.onEach(request -> {
      if (frozen) {
        return;
      }
      Status status = refuse(request.getHeader());
      if (status != null) {
        observer.onError(status.asRuntimeException());
        return;
      }
      callsServed.incrementAndGet();
      timestampBatches.add(request.getCount());
      var last =
          Timestamp.newBuilder()
              .setPhysical(clock.wallMillis())
              .setLogical(logical.addAndGet(request.getCount()));
      var response =
          TsoResponse.newBuilder()
              .setHeader(header())
              .setCount(request.getCount())
              .setTimestamp(last)
              .build();
      previous.set(gate.runAfterBoth(previous.get(), () -> observer.onNext(response)));
    });
  }

  @Override
  public StreamObserver<RegionHeartbeatRequest> regionHeartbeat(
      StreamObserver<RegionHeartbeatResponse> observer) {
    heartbeatStreams.add(observer);
    return FakeServer.onEach(request -> {
      region = request.getRegion();
      heartbeats.add(request);
    });
  }
}
