package dev.cairn.server.trace;

import dev.cairn.engine.replicated.Stages;
import java.time.Duration;
import kvproto.kvrpcpb.Context;

/// A request whose response has been sent.
///
/// @param type its name in metrics, such as `raw_put`
/// @param stages the time spent in each stage
/// @param answered the time of the response, in monotonic nanoseconds
public record AnsweredRequest(String type, Context context, Stages stages, long answered) {
  /// Is notified of every request, on the thread that responds. Must not block.
  @FunctionalInterface
  public interface Listener {
    /// Ignores all requests.
    Listener NOBODY = _ -> {};

    void answered(AnsweredRequest request);
  }

  Duration took() {
    return Duration.ofNanos(answered - stages.arrived());
  }
}
