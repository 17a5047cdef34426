package dev.cairn.client.internal;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.cairn.net.channel.ChannelPool;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.netty.util.HashedWheelTimer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Sends unary RPCs to stores. Thread-safe.
///
/// Timeouts use a timer wheel instead of gRPC deadlines, each of which wakes another thread here
/// and sets a timer on the store.
final class StoreRpcClient implements AutoCloseable {
  private final ChannelPool channels;
  private final HashedWheelTimer timer =
      new HashedWheelTimer(new DefaultThreadFactory("tool-timeout", true));

  /// The caller keeps ownership of `channels`.
  StoreRpcClient(ChannelPool channels) {
    this.channels = channels;
  }

  /// Sends a request. The call fails with `CANCELLED` after `timeout`, to within 100 ms.
  <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    var call = channels.channel(address).newCall(method, CallOptions.DEFAULT);
    var response = ClientCalls.futureUnaryCall(call, request);
    var expiry =
        timer.newTimeout(
            expired -> call.cancel("no response within " + timeout.toMillis() + " ms", null),
            timeout.toNanos(),
            TimeUnit.NANOSECONDS);
    response.addListener(expiry::cancel, MoreExecutors.directExecutor());
    return response;
  }

  @Override
  public void close() {
    timer.stop();
  }
}
