package dev.cairn.rpc.placement;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One attempt of a unary call. Calls `callback` exactly once, with the status, the trailers and,
/// if OK, the response.
final class UnaryAttempt<R> extends ClientCall.Listener<R> {
  private final Callback<R> callback;
  private @Nullable R response;

  interface Callback<R> {
    void accept(Status status, Metadata trailers, @Nullable R response);
  }

  private UnaryAttempt(Callback<R> callback) {
    this.callback = callback;
  }

  static <Q, R> void start(
      Channel channel,
      MethodDescriptor<Q, R> method,
      Q request,
      Duration timeout,
      Callback<R> callback) {
    var options =
        CallOptions.DEFAULT.withDeadlineAfter(Math.max(1, timeout.toNanos()), TimeUnit.NANOSECONDS);
    ClientCall<Q, R> call = channel.newCall(method, options);
    call.start(new UnaryAttempt<>(callback), new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void onMessage(R message) {
    response = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    boolean empty = status.isOk() && response == null;
    callback.accept(
        empty ? Status.INTERNAL.withDescription("PD sent no response") : status,
        trailers,
        response);
  }
}
