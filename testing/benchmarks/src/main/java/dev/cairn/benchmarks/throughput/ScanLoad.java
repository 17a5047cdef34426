package dev.cairn.benchmarks.throughput;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import kvproto.coprocessor.KeyRange;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import kvproto.metapb.RegionEpoch;
import kvproto.tikvpb.TikvGrpc;
import kvproto.tipb.ChecksumResponse;

/// Scans the only Region of a one-store cluster with parallel coprocessor requests, as TiDB scans a
/// Region's buckets. Each request computes the checksum of its range.
final class ScanLoad implements AutoCloseable {
  private static final long CHECKSUM_REQUEST = 105;

  private final EventLoops eventLoops = EventLoops.open("scan", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT);
  private final TikvGrpc.TikvBlockingStub store;
  private final List<Request> requests = new ArrayList<>();

  /// The result of other work, and the rows that were scanned beside it.
  record Beside<T>(T result, long rows) {}

  /// Each two adjacent `bounds` are the range of one request.
  ScanLoad(CairnCluster cluster, List<String> bounds, long timestamp) throws IOException {
    var address = cluster.stores().getFirst().address().toString();
    store = TikvGrpc.newBlockingStub(channels.channel(address));
    var context = contextOfFirstRegion(cluster);
    for (int i = 1; i < bounds.size(); i++) {
      requests.add(
          Request.newBuilder()
              .setContext(context)
              .setTp(CHECKSUM_REQUEST)
              .setStartTs(timestamp)
              .addRanges(
                  KeyRange.newBuilder()
                      .setStart(ByteString.copyFromUtf8(bounds.get(i - 1)))
                      .setEnd(ByteString.copyFromUtf8(bounds.get(i))))
              .build());
    }
  }

  private static Context contextOfFirstRegion(CairnCluster cluster) throws IOException {
    var region = cluster.regions().getFirst();
    return Context.newBuilder()
        .setRegionId(region.id())
        .setRegionEpoch(
            RegionEpoch.newBuilder()
                .setConfVer(region.epoch().confVer())
                .setVersion(region.epoch().version()))
        .setPeer(
            Peer.newBuilder().setId(region.leader().id()).setStoreId(region.leader().storeId()))
        .build();
  }

  /// Repeats every request for as long as `work` runs.
  <T> Beside<T> beside(Supplier<T> work) {
    var isDone = new AtomicBoolean();
    try (var threads = Executors.newFixedThreadPool(requests.size())) {
      var scans =
          requests.stream()
              .map(request -> CompletableFuture.supplyAsync(() -> repeat(request, isDone), threads))
              .toList();
      T result;
      try {
        result = work.get();
      } finally {
        isDone.set(true);
      }
      return new Beside<>(result, scans.stream().mapToLong(CompletableFuture::join).sum());
    }
  }

  /// Returns the number of rows read.
  private long repeat(Request request, AtomicBoolean isDone) {
    long rows = 0;
    while (!isDone.get()) {
      var response = store.coprocessor(request);
      if (response.getData().isEmpty()) {
        throw new IllegalStateException("a scan failed: " + response);
      }
      try {
        rows += ChecksumResponse.parseFrom(response.getData()).getTotalKvs();
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a scan returned no checksum", e);
      }
    }
    return rows;
  }

  @Override
  public void close() {
    channels.close();
    eventLoops.close();
  }
}
