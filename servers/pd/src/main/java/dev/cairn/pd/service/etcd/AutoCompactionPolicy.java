package dev.cairn.pd.service.etcd;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// The auto-compaction policy. Retains one hour of history, as upstream PD does, and none while the
/// store uses more than half of its quota. A new leader restarts the hour.
///
/// Not thread-safe.
final class AutoCompactionPolicy {

  private static final long RETENTION_NANOS = Duration.ofHours(1).toNanos();
  private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long FORCED_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private final Clock clock;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private long lastForcedNanos;

  /// @param nanos when the store was at `revision`
  private record Sample(long nanos, long revision) {}

  AutoCompactionPolicy(Clock clock) {
    this.clock = clock;
    this.lastForcedNanos = clock.monotonicNanos();
  }

  /// The revision to compact to now, or 0, given the latest durable revision. Called on every tick.
  long compactionTarget(EtcdQuota quota, long durable) {
    long now = clock.monotonicNanos();
    if (quota.isHalfFull() && now - lastForcedNanos > FORCED_INTERVAL_NANOS) {
      lastForcedNanos = now;
      return durable;
    }
    if (samples.isEmpty() || now - samples.getLast().nanos >= SAMPLE_INTERVAL_NANOS) {
      samples.add(new Sample(now, durable));
    }
    return now - samples.getFirst().nanos >= RETENTION_NANOS ? samples.removeFirst().revision : 0;
  }
}
