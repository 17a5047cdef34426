package dev.cairn.tools.bench;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A bare listener for a unary call. It avoids gRPC's stubs, whose overhead matters at 100,000
/// calls a second.
final class OneAnswer<R> extends ClientCall.Listener<R> {
  /// The prefix of the error for a call that failed with a gRPC status.
  static final String BROKEN = "gRPC ";

  private final Function<R, @Nullable String> judge;
  private final Target.Done done;
  private @Nullable String error = "no answer";

  private OneAnswer(Function<R, @Nullable String> judge, Target.Done done) {
    this.judge = judge;
    this.done = done;
  }

  /// Sends `request`. `judge` returns the error in the response, or null.
  static <Q, R> void call(
      ClientCall<Q, R> call, Q request, Function<R, @Nullable String> judge, Target.Done done) {
    call.start(new OneAnswer<>(judge, done), new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }

  @Override
  public void onMessage(R answer) {
    error = judge.apply(answer);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    done.done(status.isOk() ? error : BROKEN + status.getCode());
  }
}
