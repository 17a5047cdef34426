package dev.cairn.server.index;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/// How many batches a background scan may read between two pauses: one per two cores, and more
/// while the process uses less than half of them. Thread-safe.
public final class ScanSpeed {
  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int BATCHES_PER_SPARE_CORE = 32;
  private static final int BATCHES_MAX = 32;

  private final Clock clock;
  private final int cores;
  private final LongSupplier cpuNanos;
  private long sampledNanos;
  private long sampledCpuNanos;
  private double spareCores;

  /// @param cpuNanos the CPU time of the process so far
  public ScanSpeed(Clock clock, int cores, LongSupplier cpuNanos) {
    this.clock = clock;
    this.cores = cores;
    this.cpuNanos = cpuNanos;
    this.sampledNanos = clock.monotonicNanos();
    this.sampledCpuNanos = cpuNanos.getAsLong();
  }

  public synchronized int batchesPerPause() {
    long elapsed = clock.monotonicNanos() - sampledNanos;
    if (elapsed >= SAMPLE_NANOS) {
      long used = cpuNanos.getAsLong() - sampledCpuNanos;
      spareCores = Math.max(0, cores / 2.0 - (double) used / elapsed);
      sampledNanos += elapsed;
      sampledCpuNanos += used;
    }
    return Math.clamp(cores / 2 + Math.round(spareCores * BATCHES_PER_SPARE_CORE), 1, BATCHES_MAX);
  }
}
