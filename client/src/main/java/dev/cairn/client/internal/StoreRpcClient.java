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
  private final HashedWheelTimer patience =
      new HashedWheelTimer(new DefaultThreadFactory("tool-timeout", true));

  /// The caller keeps ownership of `channels`.
  StoreRpcClient(ChannelPool channels) {
    this.channels = channels;
  }

  /// Sends a request. The call fails with `CANCELLED` after `most`, to within 100 ms.
  <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration most) {
    var call = channels.channel(address).newCall(method, CallOptions.DEFAULT);
    var answer = ClientCalls.futureUnaryCall(call, request);
    var end =
        patience.newTimeout(
            _ -> call.cancel("no response within " + most.toMillis() + " ms", null),
            most.toNanos(),
            TimeUnit.NANOSECONDS);
    answer.addListener(end::cancel, MoreExecutors.directExecutor());
    return answer;
  }

  @Override
  public void close() {
    patience.stop();
  }
}
