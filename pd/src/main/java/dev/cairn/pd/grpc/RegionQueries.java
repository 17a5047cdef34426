package dev.cairn.pd.grpc;

import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.driver.Driver;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.QueryRegionResponse;
import kvproto.pdpb.RegionResponse;
import org.jspecify.annotations.Nullable;

/// Handles `QueryRegion` streams, on which newer clients look up Regions in batches. Each request
/// gets one response, in order.
///
/// Clients match the n-th key to the n-th Region id, so every key has one; 0 means no Region.
/// Thread-safe.
final class RegionQueries {
  private final Calls calls;
  private final Driver driver;
  private final RegionCalls regions;
  private final Set<Stream> open = ConcurrentHashMap.newKeySet();

  RegionQueries(Calls calls, Driver driver, RegionCalls regions) {
    this.calls = calls;
    this.driver = driver;
    this.regions = regions;
  }

  StreamObserver<QueryRegionRequest> begin(StreamObserver<QueryRegionResponse> out) {
    var stream = new Stream((ServerCallStreamObserver<QueryRegionResponse>) out);
    open.add(stream);
    return stream;
  }

  /// Ends all streams, so that clients look for the new leader.
  void close() {
    open.forEach(stream ->
        stream.end(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException()));
  }

  private QueryRegionResponse answer(QueryRegionRequest request) {
    var header = calls.okOnceBootstrapped();
    var out = QueryRegionResponse.newBuilder().setHeader(header);
    if (header.hasError()) {
      return out.build();
    }
    boolean needBuckets = request.getNeedBuckets();
    for (var key : request.getKeysList()) {
      out.addKeyIdMap(add(out, driver.regionOf(MetapbCodec.key(key)), needBuckets));
    }
    for (var key : request.getPrevKeysList()) {
      out.addPrevKeyIdMap(add(out, driver.regionBefore(MetapbCodec.key(key)), needBuckets));
    }
    for (long id : request.getIdsList()) {
      var _ = add(out, driver.region(id), needBuckets);
    }
    return out.build();
  }

  private long add(
      QueryRegionResponse.Builder out, @Nullable RegionInfo info, boolean needBuckets) {
    if (info == null) {
      return 0;
    }
    long id = info.region().id();
    if (!out.containsRegionsById(id)) {
      var region = regions.toProto(info, needBuckets);
      var found =
          RegionResponse.newBuilder()
              .setRegion(region.getRegion())
              .addAllDownPeers(region.getDownPeersList())
              .addAllPendingPeers(region.getPendingPeersList());
      if (region.hasLeader()) {
        found.setLeader(region.getLeader());
      }
      if (region.hasBuckets()) {
        found.setBuckets(region.getBuckets());
      }
      out.putRegionsById(id, found.build());
    }
    return id;
  }

  private final class Stream implements StreamObserver<QueryRegionRequest> {
    private final ServerCallStreamObserver<QueryRegionResponse> out;
    private boolean over;

    Stream(ServerCallStreamObserver<QueryRegionResponse> out) {
      this.out = out;
      // With a cancel handler set, responding to a disconnected client does not throw.
      out.setOnCancelHandler(this::leave);
    }

    private synchronized void leave() {
      over = true;
      open.remove(this);
    }

    synchronized void end(@Nullable Throwable why) {
      if (over) {
        return;
      }
      leave();
      if (why == null) {
        out.onCompleted();
      } else {
        out.onError(why);
      }
    }

    @Override
    public synchronized void onNext(QueryRegionRequest request) {
      if (over) {
        return;
      }
      if (calls.admits(request.getHeader(), out)) {
        out.onNext(answer(request));
      } else {
        leave();
      }
    }

    @Override
    public void onError(Throwable gone) {
      leave();
    }

    @Override
    public void onCompleted() {
      end(null);
    }
  }
}
