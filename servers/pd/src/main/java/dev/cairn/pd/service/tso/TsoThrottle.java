package dev.cairn.pd.service.tso;

/// Slows down one caller while the callers together take timestamps faster than time passes.
///
/// A millisecond holds 2^18 timestamps, and each overflow moves the physical part ahead of the
/// clock, which makes locks expire early. Heavy callers wait at a small lead and the others only at
/// a larger one, so a heavy caller does not delay them. Not thread-safe.
public final class TsoThrottle {
  /// The lead at which a heavy caller waits.
  static final long HEAVY_LEAD_MILLIS_MAX = 50;

  /// The lead at which every caller waits.
  static final long LEAD_MILLIS_MAX = 250;

  /// A caller that takes more timestamps than this in one interval is heavy. Clients ask for up to
  /// 10,000 at a time.
  private static final long INTERVAL_COUNT_MAX = 1 << 14;

  private static final long INTERVAL_NANOS = 10_000_000;

  private final TsoAllocator allocator;
  private long intervalStartNanos;
  private long intervalCount;

  public TsoThrottle(TsoAllocator allocator) {
    this.allocator = allocator;
    this.intervalStartNanos = allocator.clock().monotonicNanos();
  }

  /// Returns 0 if the caller may allocate `count` timestamps now, or else the milliseconds after
  /// which it should ask again.
  public long delayMillis(int count) {
    if (allocator.lastOverrunMillis() < HEAVY_LEAD_MILLIS_MAX) {
      return 0;
    }
    long now = allocator.clock().monotonicNanos();
    if (now - intervalStartNanos >= INTERVAL_NANOS) {
      intervalStartNanos = now;
      intervalCount = 0;
    }
    boolean isHeavy = intervalCount + count > INTERVAL_COUNT_MAX;
    long excess = allocator.overrunMillis() - (isHeavy ? HEAVY_LEAD_MILLIS_MAX : LEAD_MILLIS_MAX);
    if (excess >= 0) {
      return excess + 1;
    }
    intervalCount += count;
    return 0;
  }
}
