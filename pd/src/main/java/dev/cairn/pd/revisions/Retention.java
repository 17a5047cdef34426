package dev.cairn.pd.revisions;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// The auto-compaction policy. Retains one hour of history, as upstream PD does, and none while the
/// store uses more than half of its quota. A new leader restarts the hour.
///
/// Not thread-safe.
final class Retention {
  /// The space quota: above this memory use, puts and lease grants are rejected.
  static final long BYTES_MAX = 128L << 20;

  private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();
  private static final long STEP_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long HURRY_NANOS = Duration.ofSeconds(10).toNanos();

  private final Clock clock;
  private final Deque<Mark> marks = new ArrayDeque<>();
  private long hurriedAt;

  /// @param nanos when the store was at `revision`
  private record Mark(long nanos, long revision) {}

  Retention(Clock clock) {
    this.clock = clock;
    this.hurriedAt = clock.monotonicNanos();
  }

  /// The revision to compact to now, or 0, given the latest durable revision. Called on every tick.
  long due(RevisionedMap map, long durable) {
    long now = clock.monotonicNanos();
    if (map.bytes() > BYTES_MAX / 2 && now - hurriedAt > HURRY_NANOS) {
      hurriedAt = now;
      return durable;
    }
    if (marks.isEmpty() || now - marks.getLast().nanos >= STEP_NANOS) {
      marks.add(new Mark(now, durable));
    }
    return now - marks.getFirst().nanos >= KEPT_NANOS ? marks.removeFirst().revision : 0;
  }
}
