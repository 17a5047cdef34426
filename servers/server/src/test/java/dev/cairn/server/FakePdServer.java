package dev.cairn.server;

import dev.cairn.net.channel.EventLoops;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import kvproto.metapb.Region;
import kvproto.metapb.Store;
import kvproto.metapb.StoreState;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AllocIDResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.BootstrapResponse;
import kvproto.pdpb.Error;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetRegionByIDRequest;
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
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.Timestamp;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import org.jspecify.annotations.Nullable;

/// A minimal in-memory PD for one store, on a real port.
final class FakePdServer extends PDGrpc.PDImplBase implements AutoCloseable {
  private final Server server;
  private final String address;
  final Map<Long, Store> stores = new ConcurrentHashMap<>();
  final AtomicInteger registrations = new AtomicInteger();
  volatile long cluster = 4242;
  volatile @Nullable Region region;
  volatile boolean isDeaf;
  volatile long skewMillis;
  volatile String version = "8.5.0";

  /// The status with which a call of the method with this name fails, or OK.
  volatile Function<String, Status> faults = _ -> Status.OK;

  private final AtomicLong ids = new AtomicLong(1);

  FakePdServer(EventLoops eventLoops) throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .bossEventLoopGroup(eventLoops.group())
            .workerEventLoopGroup(eventLoops.group())
            .channelType(eventLoops.serverChannelType())
            .directExecutor()
            .addService(this)
            .intercept(new Faults())
            .build()
            .start();
    address = "127.0.0.1:" + server.getPort();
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

  String address() {
    return address;
  }

  @Override
  public void close() {
    server.shutdownNow();
    try {
      server.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setClusterId(cluster).build();
  }

  private static <R> void respond(StreamObserver<R> observer, R response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> observer) {
    var self =
        Member.newBuilder()
            .setMemberId(1)
            .setName("pd")
            .setBinaryVersion(version)
            .addClientUrls("http://" + address())
            .build();
    respond(
        observer,
        GetMembersResponse.newBuilder()
            .setHeader(header())
            .addMembers(self)
            .setLeader(self)
            .build());
  }

  @Override
  public void allocID(AllocIDRequest request, StreamObserver<AllocIDResponse> observer) {
    respond(
        observer,
        AllocIDResponse.newBuilder().setHeader(header()).setId(ids.getAndIncrement()).build());
  }

  @Override
  public void isBootstrapped(
      IsBootstrappedRequest request, StreamObserver<IsBootstrappedResponse> observer) {
    respond(
        observer,
        IsBootstrappedResponse.newBuilder()
            .setHeader(header())
            .setBootstrapped(region != null)
            .build());
  }

  @Override
  public void bootstrap(BootstrapRequest request, StreamObserver<BootstrapResponse> observer) {
    region = request.getRegion();
    stores.put(request.getStore().getId(), request.getStore());
    respond(observer, BootstrapResponse.newBuilder().setHeader(header()).build());
  }

  @Override
  public void putStore(PutStoreRequest request, StreamObserver<PutStoreResponse> observer) {
    stores.put(request.getStore().getId(), request.getStore());
    registrations.incrementAndGet();
    respond(observer, PutStoreResponse.newBuilder().setHeader(header()).build());
  }

  @Override
  public void getStore(GetStoreRequest request, StreamObserver<GetStoreResponse> observer) {
    var known = stores.getOrDefault(request.getStoreId(), Store.getDefaultInstance());
    respond(observer, GetStoreResponse.newBuilder().setHeader(header()).setStore(known).build());
  }

  void remove(long store) {
    stores.computeIfPresent(
        store, (_, known) -> known.toBuilder().setState(StoreState.Tombstone).build());
  }

  @Override
  public void getRegionByID(
      GetRegionByIDRequest request, StreamObserver<GetRegionResponse> observer) {
    var response = GetRegionResponse.newBuilder().setHeader(header());
    var known = region;
    if (known != null && known.getId() == request.getRegionId()) {
      response.setRegion(known);
    }
    respond(observer, response.build());
  }

  @Override
  public void storeHeartbeat(
      StoreHeartbeatRequest request, StreamObserver<StoreHeartbeatResponse> observer) {
    var header = header();
    if (isDeaf) {
      var error = Error.newBuilder().setType(ErrorType.UNKNOWN).setMessage("deaf").build();
      header = header.toBuilder().setError(error).build();
    }
    respond(observer, StoreHeartbeatResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void getAllStores(
      GetAllStoresRequest request, StreamObserver<GetAllStoresResponse> observer) {
    respond(
        observer,
        GetAllStoresResponse.newBuilder()
            .setHeader(header())
            .addAllStores(stores.values())
            .build());
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> observer) {
    return new StreamObserver<>() {
      @Override
      public void onNext(TsoRequest request) {
        var timestamp =
            Timestamp.newBuilder()
                .setPhysical(System.currentTimeMillis() + skewMillis)
                .setLogical(ids.addAndGet(request.getCount()));
        observer.onNext(
            TsoResponse.newBuilder()
                .setHeader(header())
                .setCount(request.getCount())
                .setTimestamp(timestamp)
                .build());
      }

      @Override
      public void onError(Throwable thrown) {}

      @Override
      public void onCompleted() {
        observer.onCompleted();
      }
    };
  }

  @Override
  public StreamObserver<RegionHeartbeatRequest> regionHeartbeat(
      StreamObserver<RegionHeartbeatResponse> observer) {
    return new StreamObserver<>() {
      @Override
      public void onNext(RegionHeartbeatRequest request) {
        region = request.getRegion();
      }

      @Override
      public void onError(Throwable thrown) {}

      @Override
      public void onCompleted() {}
    };
  }
}
