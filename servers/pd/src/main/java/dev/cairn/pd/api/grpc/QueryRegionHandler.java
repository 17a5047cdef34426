package dev.cairn.pd.api.grpc;

import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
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
final class QueryRegionHandler {
  private final RpcDispatcher dispatcher;
  private final PlacementDriver driver;
  private final RegionHandler regions;
  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();

  QueryRegionHandler(RpcDispatcher dispatcher, PlacementDriver driver, RegionHandler regions) {
    this.dispatcher = dispatcher;
    this.driver = driver;
    this.regions = regions;
  }

  StreamObserver<QueryRegionRequest> openStream(StreamObserver<QueryRegionResponse> out) {
    var stream = new Stream((ServerCallStreamObserver<QueryRegionResponse>) out);
    streams.add(stream);
    return stream;
  }

  /// Ends all streams, so that clients look for the new leader.
  void close() {
    streams.forEach(stream ->
        stream.end(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException()));
  }

  private QueryRegionResponse query(QueryRegionRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    var out = QueryRegionResponse.newBuilder().setHeader(header);
    if (header.hasError()) {
      return out.build();
    }
    boolean needBuckets = request.getNeedBuckets();
    for (var key : request.getKeysList()) {
      out.addKeyIdMap(add(out, driver.regionOf(RegionCodec.key(key)), needBuckets));
    }
    for (var key : request.getPrevKeysList()) {
      out.addPrevKeyIdMap(add(out, driver.regionBefore(RegionCodec.key(key)), needBuckets));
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
    private boolean ended;

    Stream(ServerCallStreamObserver<QueryRegionResponse> out) {
      this.out = out;
      // With a cancel handler set, responding to a disconnected client does not throw.
      out.setOnCancelHandler(this::markEnded);
    }

    private synchronized void markEnded() {
      ended = true;
      streams.remove(this);
    }

    synchronized void end(@Nullable Throwable error) {
      if (ended) {
        return;
      }
      markEnded();
      if (error == null) {
        out.onCompleted();
      } else {
        out.onError(error);
      }
    }

    @Override
    public synchronized void onNext(QueryRegionRequest request) {
      if (ended) {
        return;
      }
      if (dispatcher.checkClusterId(request.getHeader(), out)) {
        out.onNext(query(request));
      } else {
        markEnded();
      }
    }

    @Override
    public void onError(Throwable thrown) {
      markEnded();
    }

    @Override
    public void onCompleted() {
      end(null);
    }
  }
}
