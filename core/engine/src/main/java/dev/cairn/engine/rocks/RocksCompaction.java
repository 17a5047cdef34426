package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Compaction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// A manual compaction in RocksDB. It runs beside the automatic ones.
final class RocksCompaction implements Compaction {
  private final RocksDB db;
  private final ColumnFamilyHandle family;
  private final KeyRange range;
  private final Options options;
  private final RocksErrorMapper errors;
  private final Runnable prepare;

  // Guarded by this.
  private @Nullable CompactRangeOptions running;
  private boolean cancelled;

  RocksCompaction(
      RocksDB db,
      ColumnFamilyHandle family,
      KeyRange range,
      Options options,
      RocksErrorMapper errors,
      Runnable prepare) {
    this.db = db;
    this.family = family;
    this.range = range;
    this.options = options;
    this.errors = errors;
    this.prepare = prepare;
  }

  @Override
  public boolean run() {
    try (var settings = new CompactRangeOptions()) {
      if (!begin(settings)) {
        return false;
      }
      try {
        prepare.run();
        db.compactRange(family, range.start().bytes(), RangeBounds.endOf(range), settings);
        return true;
      } finally {
        end();
      }
    } catch (RocksDBException e) {
      if (isCancelled()) {
        return false;
      }
      throw errors.of("compact a range", e);
    }
  }

  private synchronized boolean begin(CompactRangeOptions settings) {
    settings
        .setExclusiveManualCompaction(false)
        .setMaxSubcompactions(options.threads())
        .setBottommostLevelCompaction(
            options.bottommost()
                ? BottommostLevelCompaction.kForceOptimized
                : BottommostLevelCompaction.kSkip)
        // The binding creates the flag on the first call, and RocksDB must get it at the start.
        .setCanceled(false);
    running = cancelled ? null : settings;
    return !cancelled;
  }

  private synchronized void end() {
    running = null;
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  @Override
  public synchronized void cancel() {
    cancelled = true;
    if (running != null) {
      running.setCanceled(true);
    }
  }
}
