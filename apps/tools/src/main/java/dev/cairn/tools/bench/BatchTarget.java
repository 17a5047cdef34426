package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.DefaultKeyspace;
import dev.cairn.client.internal.transport.SendOutcome;
import dev.cairn.client.internal.transport.StoreTransport;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.Target;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// Runs raw operations on Cairn or TiKV over the client's `BatchCommands` transport. Each is one
/// attempt, so that the report shows the errors that a client would retry.
public final class BatchTarget implements BenchmarkTarget {
  /// Long enough for a write stall to count as latency and not as an error.
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final ClusterConnection cluster;
  private final Router router;
  private final List<StoreTransport> transports;
  private volatile KeyCodec codec = KeyCodec.RAW;

  public BatchTarget(ClusterConnection cluster, int connections) {
    this.cluster = cluster;
    this.router = cluster.router();
    this.transports = Stream.generate(cluster::openTransport).limit(connections).toList();
  }

  /// An RPC method, and how to read the result from its response.
  ///
  /// @param failure the error that is no Region error; empty for none
  private record Operation<Q, R>(
      MethodDescriptor<Q, R> method,
      Function<R, @Nullable Error> regionError,
      Function<R, String> failure) {
    static final Operation<RawPutRequest, RawPutResponse> PUT =
        new Operation<>(
            TikvGrpc.getRawPutMethod(),
            put -> put.hasRegionError() ? put.getRegionError() : null,
            RawPutResponse::getError);
    static final Operation<RawGetRequest, RawGetResponse> GET =
        new Operation<>(
            TikvGrpc.getRawGetMethod(),
            get -> get.hasRegionError() ? get.getRegionError() : null,
            get -> get.getNotFound() ? "key not found" : get.getError());
  }

  @Override
  public void open() {
    RegionErrorHandler.warmUp();
    var _ = PdClient.await(cluster.regions().locate(ByteString.EMPTY));
    codec = DefaultKeyspace.of(cluster).raw();
  }

  @Override
  public void put(int caller, byte[] key, byte[] value, Callback done) {
    send(
        caller,
        key,
        Operation.PUT,
        context ->
            RawPutRequest.newBuilder()
                .setContext(context)
                .setKey(wireKey(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value))
                .build(),
        done);
  }

  @Override
  public void get(int caller, byte[] key, Callback done) {
    send(
        caller,
        key,
        Operation.GET,
        context -> RawGetRequest.newBuilder().setContext(context).setKey(wireKey(key)).build(),
        done);
  }

  private <Q, R> void send(
      int caller,
      byte[] key,
      Operation<Q, R> operation,
      Function<Context.Builder, Q> request,
      Callback done) {
    var location = router.cached(storedKey(key));
    if (location == null) {
      load(key, () -> send(caller, key, operation, request, done), done);
      return;
    }
    var target = router.leader(location);
    var _ =
        transports
            .get(caller % transports.size())
            .send(target.store(), operation.method(), request.apply(target.context(codec)), TIMEOUT)
            .thenAccept(delivery -> done.onComplete(onDelivery(target, operation, delivery)));
  }

  private void load(byte[] key, Runnable then, Callback done) {
    var _ =
        cluster
            .loader()
            .load(storedKey(key), cluster.timeout())
            .whenComplete((found, failed) -> {
              if (failed == null && found.isPresent()) {
                then.run();
              } else {
                done.onComplete("no location");
              }
            });
  }

  /// Updates the Region cache, and returns the name of the error or null.
  private <R> @Nullable String onDelivery(
      Target target, Operation<?, R> operation, SendOutcome<R> delivery) {
    var call = router.deadlineIn(TIMEOUT);
    var response = delivery.response();
    if (response == null) {
      router.onNoResponse(target, call);
      return delivery.outcome().name().toLowerCase(Locale.ROOT);
    }
    var regionError = operation.regionError().apply(response);
    router.onResponse(target, regionError, call);
    return RegionErrorHandler.errorName(regionError, operation.failure().apply(response));
  }

  private ByteString wireKey(byte[] key) {
    return codec.toWire(UnsafeByteOperations.unsafeWrap(key));
  }

  private Key storedKey(byte[] key) {
    return codec.isEncoded() ? codec.toStored(wireKey(key)) : Key.of(key);
  }

  @Override
  public void schedule(long millis, Runnable task) {
    var _ = cluster.eventLoops().group().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    transports.forEach(StoreTransport::close);
    cluster.close();
  }
}
