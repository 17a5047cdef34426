package dev.cairn.store.flow;

import dev.cairn.base.config.Settings;
import dev.cairn.engine.rocks.RocksdbSettings;
import dev.cairn.store.config.StorageSettings;

/// The thresholds of write flow control.
///
/// @param l0FilesPaced L0 files in one column family from which writes are delayed
/// @param l0FilesMax L0 files in one column family at which all writes are rejected
/// @param pendingSoftBytes pending compaction bytes at which some writes are rejected
/// @param pendingHardBytes pending compaction bytes at which all writes are rejected
public record FlowLimits(
    int l0FilesPaced, int l0FilesMax, long pendingSoftBytes, long pendingHardBytes) {
  /// Disables flow control.
  public static final FlowLimits OFF =
      new FlowLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

  /// The limits that follow from `[storage.flow-control]` and `[rocksdb]`.
  public static FlowLimits of(Settings settings) {
    var flow = settings.get(StorageSettings.FlowControl.class);
    int trigger = settings.get(RocksdbSettings.class).level0TriggerMax();
    // Up to the trigger no compaction runs, and as many files again arrive while a healthy one
    // does.
    return flow.enable()
        ? new FlowLimits(
            Math.clamp(2L * trigger, flow.l0FilesThreshold() / 2, Integer.MAX_VALUE),
            flow.l0FilesThreshold(),
            flow.softPendingCompactionBytesLimit().bytes(),
            flow.hardPendingCompactionBytesLimit().bytes())
        : OFF;
  }
}
