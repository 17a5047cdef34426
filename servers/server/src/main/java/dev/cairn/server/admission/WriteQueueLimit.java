package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.RegionError;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/// Limits a store's raw, or its transactional, writes in flight to what it completes in
/// [#WAIT_MILLIS_MAX]. The memory quota alone admits seconds of small writes, which an overloaded
/// store would finish only after their clients have timed out.
///
/// Up to [#WRITES_MIN] are always admitted, so bursts and slow disks are not affected. So are a few
/// for each Region, so that writes stuck in one Region do not stop the others.
///
/// Writes are not reordered. Instead, a lower [RequestPriority] has lower limits, and so is
/// rejected first.
///
/// Thread-safe. Concurrent callers may exceed the limit by one write each.
public final class WriteQueueLimit {
  /// Below the number of commands at which a BatchCommands stream is no longer read. The excess
  /// would otherwise wait in the client and never be rejected.
  public static final int WRITES_MIN = 4096;

  static final int REGION_WRITES_MIN = 8;
  static final long WAIT_MILLIS_MAX = 200;

  private static final long BACKOFF_MILLIS_MAX = 2_000;
  private static final String REASON = "too many writes are waiting on this store";

  /// Regions share counters by hash, which needs no cleanup.
  private static final int SLOT_BITS = 8;

  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicIntegerArray inFlightBySlot = new AtomicIntegerArray(1 << SLOT_BITS);
  private final ServiceRate rate;

  public WriteQueueLimit(Clock clock) {
    this.rate = new ServiceRate(clock);
  }

  /// Returns the error for a write that must be rejected now, or null.
  public @Nullable RegionError check(long region, RequestPriority priority) {
    double share =
        switch (priority) {
          case BACKGROUND -> 0.125;
          case LOW -> 0.5;
          case NORMAL -> 1;
          case HIGH -> 1.5;
        };
    int writes = inFlight.get();
    if (writes < share * WRITES_MIN || inFlightBySlot.get(slot(region)) < REGION_WRITES_MIN) {
      return null;
    }
    long wait = rate.estimateMillis(writes);
    boolean isRateKnown = wait > 0;
    return isRateKnown && wait <= share * WAIT_MILLIS_MAX
        ? null
        : new RegionError.ServerBusy(
            REASON, Math.clamp(wait, WAIT_MILLIS_MAX, BACKOFF_MILLIS_MAX), wait);
  }

  /// Counts an admitted write until [#onFinished].
  public void onStarted(long region) {
    inFlight.incrementAndGet();
    inFlightBySlot.incrementAndGet(slot(region));
  }

  public void onFinished(long region) {
    inFlight.decrementAndGet();
    inFlightBySlot.decrementAndGet(slot(region));
    rate.recordCompleted(1);
  }

  /// Fibonacci hashing, since Region ids often differ by a constant step.
  private static int slot(long region) {
    return (int) ((region * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - SLOT_BITS));
  }
}
