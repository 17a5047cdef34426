package dev.cairn.server.trace;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.TimeDetails;
import java.time.Duration;
import kvproto.kvrpcpb.Context;

/// A request whose response has been sent.
///
/// @param type its name in metrics, such as `raw_put`
/// @param stages the time spent in each stage
/// @param completedNanos the time of the response, in monotonic nanoseconds
public record CompletedRequest(
    String type,
    String client,
    Message request,
    Context context,
    TimeDetails stages,
    long completedNanos) {
  /// Is notified of every request, on the thread that responds. Must not block.
  @FunctionalInterface
  public interface Listener {
    void onCompleted(CompletedRequest request);

    /// Notifies this listener, then `next`.
    default Listener andThen(Listener next) {
      return request -> {
        onCompleted(request);
        next.onCompleted(request);
      };
    }
  }

  Duration duration() {
    return Duration.ofNanos(completedNanos - stages.arrived());
  }
}
