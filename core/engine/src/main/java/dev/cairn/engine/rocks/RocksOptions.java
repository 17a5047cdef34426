package dev.cairn.engine.rocks;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.engine.ColumnFamily;
import java.util.Map;

/// The resource limits and durability mode of a [RocksEngine].
///
/// @param hasWal whether to use a write-ahead log, synced on every write, for users without a Raft
///   log; otherwise writes are durable only once flushed
/// @param blockCacheBytes the block cache size
/// @param memtableBytes the total memtable size that triggers a flush, charged to the block cache;
///   usage may double during a flush
/// @param settings all else; its `write-buffer-limit` is not read
/// @param stalls when RocksDB stalls writes
public record RocksOptions(
    boolean hasWal,
    long blockCacheBytes,
    long memtableBytes,
    RocksdbSettings settings,
    StallTriggers stalls) {
  private static final long MEBIBYTE = 1 << 20;

  public RocksOptions {
    if (blockCacheBytes < MEBIBYTE || memtableBytes < MEBIBYTE) {
      throw new IllegalArgumentException(
          "block cache (%d bytes) and memtables (%d bytes) must each be at least 1 MiB"
              .formatted(blockCacheBytes, memtableBytes));
    }
    int openFilesMax = settings.maxOpenFiles();
    int backgroundJobsMax = settings.maxBackgroundJobs();
    if ((openFilesMax < 32 && openFilesMax != -1) || backgroundJobsMax < 2) {
      throw new IllegalArgumentException(
          "open files (%d) must be at least 32 or -1, and background jobs (%d) at least 2"
              .formatted(openFilesMax, backgroundJobsMax));
    }
  }

  /// With the default tuning.
  public RocksOptions(
      boolean hasWal,
      long blockCacheBytes,
      long memtableBytes,
      int openFilesMax,
      int backgroundJobsMax) {
    this(
        hasWal,
        blockCacheBytes,
        memtableBytes,
        ConfigRecords.copy(
            RocksdbSettings.DEFAULT,
            Map.of("maxOpenFiles", openFilesMax, "maxBackgroundJobs", backgroundJobsMax)),
        StallTriggers.DEFAULT);
  }

  /// Options without a write-ahead log, for a store, which relies on its Raft log.
  public static RocksOptions withoutWal() {
    return new RocksOptions(false, 64 * MEBIBYTE, 32 * MEBIBYTE, 512, 2);
  }

  /// The size of one memtable of `family`.
  public long memtableBytesOf(ColumnFamily family) {
    long wanted = settings.of(family).writeBufferSize().bytes();
    return Math.clamp(wanted == 0 ? memtableBytes / 2 : wanted, MEBIBYTE, memtableBytes);
  }
}
