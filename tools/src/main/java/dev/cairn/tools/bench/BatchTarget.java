package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.RegionRoute;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.tikvpb.BatchCommandsRequest;

/// Runs raw operations on Cairn or TiKV over `BatchCommands` streams.
public final class BatchTarget implements BenchmarkTarget {
  private final ClusterConnection cluster;
  private final int connections;
  private final Map<Lane, BatchStream> streams = new ConcurrentHashMap<>();

  private record Lane(String address, int number) {}

  public BatchTarget(ClusterConnection cluster, int connections) {
    this.cluster = cluster;
    this.connections = connections;
  }

  @Override
  public void open() {
    RegionErrorHandler.warmUp();
    cluster.regions().locate(ByteString.EMPTY).join();
  }

  @Override
  public void put(int caller, byte[] key, byte[] value, Callback done) {
    var keyBytes = UnsafeByteOperations.unsafeWrap(key);
    var route = cluster.regions().cached(keyBytes);
    if (route == null) {
      locate(keyBytes, () -> put(caller, key, value, done), done);
      return;
    }
    var put =
        RawPutRequest.newBuilder()
            .setContext(route.context())
            .setKey(keyBytes)
            .setValue(UnsafeByteOperations.unsafeWrap(value));
    var request = BatchCommandsRequest.Request.newBuilder().setRawPut(put).build();
    send(caller, route, request, done);
  }

  @Override
  public void get(int caller, byte[] key, Callback done) {
    var keyBytes = UnsafeByteOperations.unsafeWrap(key);
    var route = cluster.regions().cached(keyBytes);
    if (route == null) {
      locate(keyBytes, () -> get(caller, key, done), done);
      return;
    }
    var get = RawGetRequest.newBuilder().setContext(route.context()).setKey(keyBytes);
    var request = BatchCommandsRequest.Request.newBuilder().setRawGet(get).build();
    send(caller, route, request, done);
  }

  private void send(
      int caller, RegionRoute route, BatchCommandsRequest.Request request, Callback done) {
    var lane = new Lane(route.address(), caller % connections);
    var stream =
        streams.compute(lane, (_, old) -> old == null || old.isBroken() ? connect(lane) : old);
    stream.send(request, route, done);
  }

  private BatchStream connect(Lane lane) {
    return BatchStream.open(
        cluster.channels().channel(lane.address, lane.number), cluster.regions());
  }

  private void locate(ByteString key, Runnable then, Callback done) {
    var _ =
        cluster
            .regions()
            .locate(key)
            .whenComplete((_, failed) -> {
              if (failed == null) {
                then.run();
              } else {
                done.onComplete("no location");
              }
            });
  }

  @Override
  public void schedule(long millis, Runnable task) {
    var _ = cluster.eventLoops().group().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
