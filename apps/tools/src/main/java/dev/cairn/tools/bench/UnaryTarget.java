package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.DefaultKeyspace;
import dev.cairn.client.internal.RegionRoute;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// Runs raw operations on Cairn or TiKV with one gRPC call each.
public final class UnaryTarget implements BenchmarkTarget {
  private final ClusterConnection cluster;
  private final int connections;
  private volatile KeyCodec codec = KeyCodec.RAW;

  public UnaryTarget(ClusterConnection cluster, int connections) {
    this.cluster = cluster;
    this.connections = connections;
  }

  @Override
  public void open() {
    RegionErrorHandler.warmUp();
    var _ = PdClient.await(cluster.regions().locate(ByteString.EMPTY));
    codec = DefaultKeyspace.of(cluster).raw();
  }

  @Override
  public void put(int caller, byte[] key, byte[] value, Callback done) {
    var keyBytes = wireKey(key);
    var route = cluster.regions().cached(storedKey(keyBytes));
    if (route == null) {
      locate(keyBytes, () -> put(caller, key, value, done), done);
      return;
    }
    var request =
        RawPutRequest.newBuilder()
            .setContext(context(route))
            .setKey(keyBytes)
            .setValue(UnsafeByteOperations.unsafeWrap(value))
            .build();
    call(
        new Destination(caller, route),
        TikvGrpc.getRawPutMethod(),
        request,
        response -> {
          onRegionError(route, response.hasRegionError() ? response.getRegionError() : null);
          return RegionErrorHandler.errorName(
              response.hasRegionError() ? response.getRegionError() : null, response.getError());
        },
        done);
  }

  @Override
  public void get(int caller, byte[] key, Callback done) {
    var keyBytes = wireKey(key);
    var route = cluster.regions().cached(storedKey(keyBytes));
    if (route == null) {
      locate(keyBytes, () -> get(caller, key, done), done);
      return;
    }
    var request = RawGetRequest.newBuilder().setContext(context(route)).setKey(keyBytes).build();
    call(
        new Destination(caller, route),
        TikvGrpc.getRawGetMethod(),
        request,
        response -> {
          onRegionError(route, response.hasRegionError() ? response.getRegionError() : null);
          return response.getNotFound()
              ? "key not found"
              : RegionErrorHandler.errorName(
                  response.hasRegionError() ? response.getRegionError() : null,
                  response.getError());
        },
        done);
  }

  private void locate(ByteString key, Runnable then, Callback done) {
    var _ =
        cluster
            .regions()
            .locate(storedKey(key))
            .whenComplete((_, failed) -> {
              if (failed == null) {
                then.run();
              } else {
                done.onComplete("no location");
              }
            });
  }

  private void onRegionError(RegionRoute route, @Nullable Error regionError) {
    if (regionError != null) {
      RegionErrorHandler.updateCache(cluster.regions(), route, regionError);
    }
  }

  private record Destination(int caller, RegionRoute route) {}

  private <Q, R> void call(
      Destination to,
      MethodDescriptor<Q, R> method,
      Q request,
      Function<R, @Nullable String> errorOf,
      Callback done) {
    var address = to.route.address();
    var channel = cluster.channels().channel(address, to.caller % connections);
    UnaryCallListener.call(
        channel.newCall(method, CallOptions.DEFAULT),
        request,
        errorOf,
        error -> {
          if (error != null && error.startsWith(UnaryCallListener.STATUS_ERROR_PREFIX)) {
            cluster.regions().invalidate(to.route, null);
          }
          done.onComplete(error);
        });
  }

  private ByteString wireKey(byte[] key) {
    return codec.toWire(UnsafeByteOperations.unsafeWrap(key));
  }

  private ByteString storedKey(ByteString wireKey) {
    return codec.isEncoded() ? ByteString.copyFrom(codec.toStored(wireKey).bytes()) : wireKey;
  }

  private Context context(RegionRoute route) {
    return codec.prefix().isEmpty()
        ? route.context()
        : route.context().toBuilder().setApiVersion(APIVersion.V2).build();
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
