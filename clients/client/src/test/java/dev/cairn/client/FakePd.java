package dev.cairn.client;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.Store;
import kvproto.pdpb.GetGCSafePointRequest;
import kvproto.pdpb.GetGCSafePointResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.ScanRegionsRequest;
import kvproto.pdpb.ScanRegionsResponse;
import kvproto.pdpb.Timestamp;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;

/// A PD that knows store 1, which leads Region 1 (before key `m`) and Region 2.
final class FakePd extends PDGrpc.PDImplBase {
  static final long GC_SAFE_POINT = 42;

  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setClusterId(7).build();

  /// The number of timestamps in each request.
  final List<Integer> timestampBatches = new CopyOnWriteArrayList<>();

  final AtomicInteger storeLookups = new AtomicInteger();

  /// Store lookups and timestamps are answered once this has completed.
  volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  volatile String address = "";
  volatile String storeAddress = "";
  private final AtomicLong logical = new AtomicLong();

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> observer) {
    var self = Member.newBuilder().setMemberId(1).addClientUrls("http://" + address);
    FakeServer.respond(
        observer,
        GetMembersResponse.newBuilder().setHeader(HEADER).addMembers(self).setLeader(self).build());
  }

  @Override
  public void getGCSafePoint(
      GetGCSafePointRequest request, StreamObserver<GetGCSafePointResponse> observer) {
    FakeServer.respond(
        observer,
        GetGCSafePointResponse.newBuilder().setHeader(HEADER).setSafePoint(GC_SAFE_POINT).build());
  }

  @Override
  public void getStore(GetStoreRequest request, StreamObserver<GetStoreResponse> observer) {
    storeLookups.incrementAndGet();
    var store = Store.newBuilder().setId(1).setAddress(storeAddress);
    var response = GetStoreResponse.newBuilder().setHeader(HEADER).setStore(store).build();
    var _ = gate.thenRun(() -> FakeServer.respond(observer, response));
  }

  @Override
  public void scanRegions(
      ScanRegionsRequest request, StreamObserver<ScanRegionsResponse> observer) {
    FakeServer.respond(
        observer,
        ScanRegionsResponse.newBuilder()
            .setHeader(HEADER)
            .addRegions(region(1, "", "m"))
            .addRegions(region(2, "m", ""))
            .build());
  }

  private static kvproto.pdpb.Region region(long id, String start, String end) {
    var peer = Peer.newBuilder().setId(10 + id).setStoreId(1);
    var region =
        Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFromUtf8(start))
            .setEndKey(ByteString.copyFromUtf8(end))
            .addPeers(peer);
    return kvproto.pdpb.Region.newBuilder().setRegion(region).setLeader(peer).build();
  }

  @Override
  public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> observer) {
    return FakeServer.onEach(request -> {
      timestampBatches.add(request.getCount());
      var last =
          Timestamp.newBuilder()
              .setPhysical(1_000_000)
              .setLogical(logical.addAndGet(request.getCount()));
      var response =
          TsoResponse.newBuilder()
              .setHeader(HEADER)
              .setCount(request.getCount())
              .setTimestamp(last)
              .build();
      var _ = gate.thenRun(() -> observer.onNext(response));
    });
  }
}
