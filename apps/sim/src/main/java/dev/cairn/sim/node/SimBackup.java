package dev.cairn.sim.node;

import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.Trace;
import java.time.Duration;

/// What all processes share in a run with backups: the external storage, its faults, and the
/// stores' limits.
///
/// Callable from any fiber.
public final class SimBackup {
  private final SeededRandom random;
  private final DurableLog log;
  private final ExternalStorage full = new MemoryStorage();
  private final LogBackupLimits limits;
  private final long latencyMaxNanos;
  private double failureRate;
  private long latestTs;

  SimBackup(SeededRandom random, Trace trace) {
    this.log = new DurableLog(trace);
    this.random = random;
    long memoryBytes = random.nextBoolean(0.25) ? random.logUniform(1 << 10, 16 << 10) : 64 << 20;
    this.limits = new LogBackupLimits(memoryBytes, Duration.ofSeconds(random.between(5, 60)), true);
    this.latencyMaxNanos = random.logUniform(5_000_000, 1_000_000_000);
    this.failureRate = random.nextBoolean(0.3) ? 0 : random.logUniform(5, 200) / 1000.0;
  }

  public DurableLog log() {
    return log;
  }

  /// Direct access to the storage of the full backup, without delays or failures.
  public ExternalStorage fullStorage() {
    return full;
  }

  /// An empty engine for a restore.
  public Engine newScratchEngine() {
    return new MemoryEngine(new MemoryDisk(), new MemoryOptions(false, 0));
  }

  /// Ends the failures of external storage. It stays slow.
  public void heal() {
    failureRate = 0;
  }

  /// Allocates a timestamp. Runs on PD's leader.
  public long allocateTs(TsoAllocator oracle) {
    long ts = oracle.next(1);
    latestTs = Math.max(latestTs, ts);
    return ts;
  }

  /// The greatest result of [#allocateTs] so far, and so at least every stamp in the backup.
  public long latestTs() {
    return latestTs;
  }

  LogBackupLimits limits() {
    return limits;
  }

  /// `contents` as that process sees them.
  ExternalStorage connect(ExternalStorage contents, SimProcess process) {
    return new UnreliableStorage(
        contents, process, random.fork(), latencyMaxNanos, () -> failureRate);
  }
}
