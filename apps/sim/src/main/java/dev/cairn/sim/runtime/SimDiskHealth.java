package dev.cairn.sim.runtime;

import java.util.ArrayList;
import java.util.List;

/// The current latency, capacity and faults of a simulated disk. A new disk is healthy.
public final class SimDiskHealth {
  /// The capacity of a healthy disk, in bytes.
  public static final long CAPACITY = 1L << 30;

  private static final long SYNC_MIN_NANOS = 50_000;
  private static final long SYNC_MAX_NANOS = 400_000;
  private static final double CACHE_MISS_RATE = 0.1;

  private final SeededRandom random;
  private final List<Fiber> blockedFibers = new ArrayList<>();
  private long syncMinNanos = SYNC_MIN_NANOS;
  private long syncMaxNanos = SYNC_MAX_NANOS;
  private double syncFailureRate;
  private double syncIgnoreRate;
  private boolean syncsHang;
  private boolean readsHang;
  private long readMaxNanos;
  private long capacityBytes = CAPACITY;

  SimDiskHealth(SeededRandom random) {
    this.random = random;
  }

  public void setSyncLatency(long minNanos, long maxNanos) {
    syncMinNanos = minNanos;
    syncMaxNanos = maxNanos;
  }

  public void resetSyncLatency() {
    setSyncLatency(SYNC_MIN_NANOS, SYNC_MAX_NANOS);
  }

  /// Sets the probability that a sync fails.
  public void setSyncFailureRate(double rate) {
    syncFailureRate = rate;
  }

  /// Sets the probability that a sync reports success without persisting anything.
  public void setSyncIgnoreRate(double rate) {
    syncIgnoreRate = rate;
  }

  /// Blocks syncs until [#unhang].
  public void hangSyncs() {
    syncsHang = true;
  }

  /// Blocks reads that miss the cache until [#unhang].
  public void hangReads() {
    readsHang = true;
  }

  public boolean readsHang() {
    return readsHang;
  }

  /// Blocks the running fiber while reads hang.
  public void awaitReadable(SimProcess process) {
    while (readsHang) {
      var fiber = process.machine().world().fiber();
      blockedFibers.add(fiber);
      fiber.await();
    }
  }

  /// Whether the next cached read misses.
  public boolean missesCache() {
    return random.nextBoolean(CACHE_MISS_RATE);
  }

  /// Unblocks syncs and reads, including those already waiting.
  public void unhang() {
    readsHang = false;
    syncsHang = false;
    var woken = List.copyOf(blockedFibers);
    blockedFibers.clear();
    woken.forEach(Fiber::wake);
  }

  public void setCapacity(long bytes) {
    capacityBytes = bytes;
  }

  /// Clears all faults.
  public void heal() {
    resetSyncLatency();
    syncFailureRate = 0;
    syncIgnoreRate = 0;
    readMaxNanos = 0;
    capacityBytes = CAPACITY;
    unhang();
  }

  /// Blocks the running fiber for the duration of a sync; returns false if the sync fails.
  public boolean sync(SimProcess process) {
    var fiber = process.machine().world().fiber();
    fiber.sleep(random.logUniform(syncMinNanos, syncMaxNanos));
    while (syncsHang) {
      blockedFibers.add(fiber);
      fiber.await();
    }
    return !random.nextBoolean(syncFailureRate);
  }

  /// Sets the maximum latency of a read.
  public void setReadLatency(long maxNanos) {
    readMaxNanos = maxNanos;
  }

  /// Blocks the running fiber for the duration of a read.
  public void read(SimProcess process) {
    awaitReadable(process);
    if (readMaxNanos > 0) {
      process.machine().world().fiber().sleep(random.between(1, readMaxNanos));
    }
  }

  boolean ignoresNextSync() {
    return random.nextBoolean(syncIgnoreRate);
  }

  long capacityBytes() {
    return capacityBytes;
  }
}
