package dev.cairn.pd.service.gc;

import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.ArrayDeque;

/// Finds the timestamp that is one life time old, both by the timestamps and by elapsed time.
///
/// When the wall clock jumps forward, so do the timestamps, and all history seems old at once.
/// Earlier timestamps with known ages keep it readable for the life time. Not thread-safe.
final class GcHorizon {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Sample(long timestamp, long nanos) {}

  /// The later samples, oldest first.
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  /// The newest sample that is at least a life time old, or else the first.
  private Sample base;

  /// Starts with `timestamp`, allocated just before the monotonic time `nanos`.
  GcHorizon(long timestamp, long nanos) {
    this.base = new Sample(timestamp, nanos);
  }

  /// The horizon for `timestamp`, allocated just before the monotonic time `nanos`.
  long advance(long timestamp, long nanos, Duration lifeTime) {
    samples.add(new Sample(timestamp, nanos));
    while (!samples.isEmpty() && nanos - samples.getFirst().nanos() >= lifeTime.toNanos()) {
      base = samples.removeFirst();
    }
    long byElapsedTime = base.timestamp() + span((nanos - base.nanos()) / NANOS_PER_MILLI);
    return Math.min(timestamp, byElapsedTime) - span(lifeTime.toMillis());
  }

  private static long span(long millis) {
    return Timestamps.ofMillis(millis);
  }
}
