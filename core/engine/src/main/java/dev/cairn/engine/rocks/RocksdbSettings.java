package dev.cairn.engine.rocks;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.IF_RESIZABLE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.engine.ColumnFamily;

/// The `[rocksdb]` section: the storage engine.
///
/// @param writeBufferLimit Memory for all memtables, above which they are flushed. Capped at half
///   of the block cache. Grows with the machine.
/// @param maxOpenFiles Maximum number of files that RocksDB keeps open. -1 means no limit. Grows
///   with the machine.
/// @param maxBackgroundJobs Maximum number of concurrent flushes and compactions. Grows with the
///   machine.
/// @param maxSubCompactions Number of threads that one compaction may use. 0 means 1. Grows with
///   the machine.
/// @param rateBytesPerSec Bytes per second that flushes and compactions may write. 0 means no
///   limit.
/// @param defaultcf The column family of raw pairs and of long transactional values.
/// @param writecf The column family of commit records.
/// @param lockcf The column family of locks.
/// @param minBlobSize Values of at least this size are kept in blob files, which compactions do not
///   rewrite and the block cache does not hold. 0 turns this off; otherwise at least 1KiB. Takes
///   effect at format level 3.
public record RocksdbSettings(
    @Default("64MiB") @Online(IF_RESIZABLE) ByteSize writeBufferLimit,
    @Default("512") int maxOpenFiles,
    @Default("2") @Online(AT_ONCE) int maxBackgroundJobs,
    @Default("1") int maxSubCompactions,
    @Default("0B") ByteSize rateBytesPerSec,
    FamilySettings defaultcf,
    FamilySettings writecf,
    FamilySettings lockcf,
    @Default("0B") ByteSize minBlobSize) {
  /// Suits a small machine.
  public static final RocksdbSettings DEFAULT = ConfigRecords.defaults(RocksdbSettings.class);

  public RocksdbSettings {
    maxSubCompactions = maxSubCompactions == 0 ? 1 : maxSubCompactions;
    ConfigChecks.requireAtLeastOne("max-sub-compactions", maxSubCompactions);
    if (minBlobSize.bytes() != 0 && minBlobSize.bytes() < 1024) {
      throw new IllegalArgumentException("min-blob-size must be 0 or at least 1KiB");
    }
  }

  /// The defaults for a family that has no table.
  public FamilySettings of(ColumnFamily family) {
    return switch (family) {
      case DEFAULT -> defaultcf;
      case WRITE -> writecf;
      case LOCK -> lockcf;
      case RAFT -> FamilySettings.DEFAULT;
    };
  }

  /// The highest `level0-file-num-compaction-trigger` of the three tables.
  public int level0TriggerMax() {
    return Math.max(
        defaultcf.level0FileNumCompactionTrigger(),
        Math.max(
            writecf.level0FileNumCompactionTrigger(), lockcf.level0FileNumCompactionTrigger()));
  }
}
