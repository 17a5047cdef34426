package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RequestMemory;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of a store's requests: a write from arrival to response, a read's results
/// until they are sent.
///
/// A rejected request gets a wait estimate based on the recent completion rate. A request larger
/// than the whole limit is admitted when nothing else is in flight, so that it reaches the check
/// that reports its size.
///
/// Thread-safe.
public final class MemoryQuota {
  /// The memory of a request besides its keys and values.
  public static final int OVERHEAD_BYTES = 512;

  private static final long BACKOFF_MILLIS_DEFAULT = 100;
  private static final long BACKOFF_MILLIS_MIN = 10;
  private static final long BACKOFF_MILLIS_MAX = 2_000;

  private final String purpose;
  private final long bytesMax;
  private final AtomicLong inFlightBytes = new AtomicLong();
  private final ServiceRate rate;
  private final ShedLoad shed;
  private volatile Runnable onRelease = () -> {};

  /// Admits up to `bytesMax` bytes. `purpose` names the use in rejections.
  public MemoryQuota(String purpose, long bytesMax, Clock clock) {
    this(purpose, bytesMax, clock, new ShedLoad());
  }

  /// The same for a quota whose rejections count as the store's shed load.
  public MemoryQuota(String purpose, long bytesMax, Clock clock, ShedLoad shed) {
    this.shed = shed;
    this.purpose = purpose;
    this.bytesMax = bytesMax;
    this.rate = new ServiceRate(clock);
  }

  private static long writeCost(long bytes) {
    return bytes * RequestMemory.WRITE_COPIES + OVERHEAD_BYTES;
  }

  /// Admits a write of `bytes`. After true, the caller must call [#releaseWrite] with the same
  /// number.
  public boolean tryAcquireWrite(long bytes) {
    return tryAcquire(writeCost(bytes));
  }

  /// Releases the memory of a finished write.
  public void releaseWrite(long bytes) {
    release(writeCost(bytes));
  }

  /// Reserves memory for another use. After true, the caller must [#release] it back.
  public boolean tryAcquire(long bytes) {
    return tryAcquireMore(0, bytes);
  }

  /// Reserves `more` for a caller that already holds `held`.
  public boolean tryAcquireMore(long held, long more) {
    return tryAcquireMore(held, more, bytesMax);
  }

  boolean tryAcquireMore(long held, long more, long limit) {
    long total = inFlightBytes.addAndGet(more);
    if (total > limit && total != held + more) {
      inFlightBytes.addAndGet(-more);
      return false;
    }
    return true;
  }

  public void release(long bytes) {
    inFlightBytes.addAndGet(-bytes);
    rate.recordCompleted(bytes);
    onRelease.run();
  }

  /// Sets what runs after each release. It must not block.
  void onRelease(Runnable listener) {
    onRelease = listener;
  }

  /// Counts a rejected request, and returns its ServerIsBusy error.
  public RegionError busyError() {
    shed.record(Bottleneck.MEMORY);
    long wait = rate.estimateMillis(inFlightBytes.get());
    long backoff =
        wait == 0
            ? BACKOFF_MILLIS_DEFAULT
            : Math.clamp(wait, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX);
    return new RegionError.ServerBusy(
        purpose + " have reached their memory limit of " + bytesMax + " bytes", backoff, wait);
  }

  public long bytesMax() {
    return bytesMax;
  }

  public long inFlightBytes() {
    return inFlightBytes.get();
  }

  /// The used share of the limit, 0 to 100.
  public int loadPercent() {
    return (int) Math.min(100, inFlightBytes.get() * 100 / bytesMax);
  }
}
