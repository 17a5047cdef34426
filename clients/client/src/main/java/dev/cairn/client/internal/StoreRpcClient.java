package dev.cairn.client.internal;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;

/// Sends unary RPCs to stores. Thread-safe.
///
/// Timeouts use the event loop instead of gRPC deadlines, each of which wakes another thread here
/// and sets a timer on the store.
final class StoreRpcClient {
  private final ChannelPool channels;
  private final ClientTimers timers;

  /// The caller keeps ownership of both.
  StoreRpcClient(ChannelPool channels, ClientTimers timers) {
    this.timers = timers;
    this.channels = channels;
  }

  /// Sends a request. The call fails with `CANCELLED` after `timeout`.
  <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    var call = channels.channel(address).newCall(method, CallOptions.DEFAULT);
    var response = ClientCalls.futureUnaryCall(call, request);
    var expiry = timers.after(timeout);
    var unused =
        expiry.thenRun(() -> call.cancel("no response within " + timeout.toMillis() + " ms", null));
    response.addListener(() -> expiry.cancel(false), MoreExecutors.directExecutor());
    return response;
  }
}
