package dev.cairn.tools.bench;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A bare listener for a unary call. It avoids gRPC's stubs, whose overhead matters at 100,000
/// calls a second.
final class UnaryCallListener<R> extends ClientCall.Listener<R> {
  /// The prefix of the error for a call that failed with a gRPC status.
  static final String STATUS_ERROR_PREFIX = "gRPC ";

  private final Function<R, @Nullable String> errorOf;
  private final BenchmarkTarget.Callback done;
  private @Nullable String error = "no answer";

  private UnaryCallListener(Function<R, @Nullable String> errorOf, BenchmarkTarget.Callback done) {
    this.errorOf = errorOf;
    this.done = done;
  }

  /// Sends `request`. `errorOf` returns the error in the response, or null.
  static <Q, R> void call(
      ClientCall<Q, R> call,
      Q request,
      Function<R, @Nullable String> errorOf,
      BenchmarkTarget.Callback done) {
    call.start(new UnaryCallListener<>(errorOf, done), new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void onMessage(R response) {
    error = errorOf.apply(response);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    done.onComplete(status.isOk() ? error : STATUS_ERROR_PREFIX + status.getCode());
  }
}
