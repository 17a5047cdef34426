package dev.cairn.sim.runtime;

import java.util.ArrayList;
import java.util.List;

/// The current latency, capacity and faults of a simulated disk. A new disk is healthy.
public final class DiskHealth {
  /// The capacity of a healthy disk, in bytes.
  public static final long CAPACITY = 1L << 30;

  private static final long SYNC_MIN_NANOS = 50_000;
  private static final long SYNC_MAX_NANOS = 400_000;
  private static final double CACHE_MISS_RATE = 0.1;

  private final Chance chance;
  private final List<Fiber> hanging = new ArrayList<>();
  private long syncMinNanos = SYNC_MIN_NANOS;
  private long syncMaxNanos = SYNC_MAX_NANOS;
  private double syncFailureRate;
  private double syncLieRate;
  private boolean hangs;
  private boolean readsHang;
  private long readMaxNanos;
  private long capacityBytes = CAPACITY;

  DiskHealth(Chance chance) {
    this.chance = chance;
  }

  public void syncsTake(long minNanos, long maxNanos) {
    syncMinNanos = minNanos;
    syncMaxNanos = maxNanos;
  }

  public void syncsTakeNormally() {
    syncsTake(SYNC_MIN_NANOS, SYNC_MAX_NANOS);
  }

  /// Sets the probability that a sync fails.
  public void syncsFail(double rate) {
    syncFailureRate = rate;
  }

  /// Sets the probability that a sync reports success without persisting anything.
  public void syncsLie(double rate) {
    syncLieRate = rate;
  }

  /// Blocks syncs until [#unhang].
  public void hang() {
    hangs = true;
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
      hanging.add(fiber);
      fiber.await();
    }
  }

  /// Whether the next cached read misses.
  public boolean missesCache() {
    return chance.is(CACHE_MISS_RATE);
  }

  /// Unblocks syncs and reads, including those already waiting.
  public void unhang() {
    readsHang = false;
    hangs = false;
    var woken = List.copyOf(hanging);
    hanging.clear();
    woken.forEach(Fiber::wake);
  }

  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /// Clears all faults.
  public void heal() {
    syncsTakeNormally();
    syncFailureRate = 0;
    syncLieRate = 0;
    readMaxNanos = 0;
    capacityBytes = CAPACITY;
    unhang();
  }

  /// Blocks the running fiber for the duration of a sync; returns false if the sync fails.
  public boolean sync(SimProcess process) {
    var fiber = process.machine().world().fiber();
    fiber.pause(chance.skewed(syncMinNanos, syncMaxNanos));
    while (hangs) {
      hanging.add(fiber);
      fiber.await();
    }
    return !chance.is(syncFailureRate);
  }

  /// Sets the maximum latency of a read.
  public void readsTake(long maxNanos) {
    readMaxNanos = maxNanos;
  }

  /// Blocks the running fiber for the duration of a read.
  public void read(SimProcess process) {
    awaitReadable(process);
    if (readMaxNanos > 0) {
      process.machine().world().fiber().pause(chance.between(1, readMaxNanos));
    }
  }

  boolean syncLies() {
    return chance.is(syncLieRate);
  }

  long capacityBytes() {
    return capacityBytes;
  }
}
