package dev.cairn.server.feature.backup;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.server.memory.MemoryPlan;
import java.time.Duration;

/// The `[log-backup]` section. The task itself, with its storage and flush interval, is kept in PD.
///
/// @param memoryQuota Memory for changes that are not flushed yet; 0 means a sixth of the Java
///   heap. A flush starts when a quarter is used. Beyond the quota, the affected Regions are
///   scanned again.
/// @param forceFlushTimeout How long a force flush, including the one at shutdown, waits. At least
///   100ms.
/// @param forceFlushWaits Whether a force flush that arrives during a flush waits for another one.
///   If false, it fails at once with "task is flushing".
public record LogBackupSettings(
    @Default("0B") @Online(AT_ONCE) ByteSize memoryQuota,
    @Default("1m") @Online(AT_ONCE) Duration forceFlushTimeout,
    @Default("true") @Online(AT_ONCE) boolean forceFlushWaits) {
  private static final int HEAP_SHARES = 6;

  public LogBackupSettings {
    ConfigChecks.requireDuration("force-flush-timeout", forceFlushTimeout, Duration.ofMillis(100));
  }

  /// These settings for a store with the given memory.
  LogBackupLimits limits(MemoryPlan memory) {
    long quota = memoryQuota.bytes() == 0 ? memory.heap() / HEAP_SHARES : memoryQuota.bytes();
    return new LogBackupLimits(quota, forceFlushTimeout, forceFlushWaits);
  }
}
