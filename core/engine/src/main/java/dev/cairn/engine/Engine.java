package dev.cairn.engine;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An ordered key-value store with column families ([ColumnFamily]).
///
/// Thread-safe. Keys are ordered as unsigned bytes. Calls may block on the disk and pin a virtual
/// thread's carrier, so make frequent calls on platform threads. A disk failure or corrupt file
/// throws [dev.cairn.base.error.CairnException] (DISK_FULL, DISK_FAILED, FILE_CORRUPT). After one
/// write has failed, all later writes fail. The caller must not close it while calls are in
/// progress.
public interface Engine extends AutoCloseable, Reads {
  /// The maximum key length in bytes. Entry points must reject longer keys.
  int KEY_BYTES_MAX = 64 << 10;

  /// A consistent view of all column families. Cheap to create; must be closed.
  Snapshot snapshot();

  /// Reads all keys from one snapshot.
  @Override
  default byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    try (var snapshot = snapshot()) {
      return snapshot.getAll(family, keys);
    }
  }

  /// Reads that throw [CacheMissException] instead of waiting for the disk, as do their cursors.
  /// The default suits an in-memory engine.
  default Reads cached() {
    return this;
  }

  /// Creates an empty batch, to be filled by one thread and passed to [#write].
  WriteBatch batch();

  /// Applies the batch atomically. It is visible on return, and durable after the next flush, or
  /// immediately if the engine has a write-ahead log.
  void write(WriteBatch batch);

  /// The value that would survive a crash now, ignoring unflushed writes. After a flush, values are
  /// consistent across column families.
  byte @Nullable [] getDurable(ColumnFamily family, byte[] key);

  /// Blocks until all earlier writes are durable.
  void flush();

  /// Calls `listener` at least once after every manual or automatic flush that persisted data. It
  /// runs on an engine thread or on the thread that wrote or flushed, and must not block, throw, or
  /// call the engine except for [#getDurable].
  void onFlushed(Runnable listener);

  /// Reports each key of `family` before a batch or an ingested file puts it. Call this before any
  /// writer starts: keys already in an open batch are not reported.
  ///
  /// @param listeners supplies one listener for each batch or [#ingest] call that puts a key
  void onPut(ColumnFamily family, Supplier<PutListener> listeners);

  /// Deletes the files that lie entirely inside the range. A fast, non-atomic first step before a
  /// batch's `deleteRange`, which removes the rest. The pairs also disappear from existing
  /// snapshots; only cursors that are already open keep them. It may keep files that refer to blob
  /// files.
  void deleteFilesIn(ColumnFamily family, KeyRange range);

  /// Frees the disk space of deleted data by compacting only the files that hold tombstones.
  /// Flushes first; may take minutes.
  default void reclaim() {}

  /// Prepares a compaction of the range. The default suits an engine without tombstones.
  default Compaction compaction(ColumnFamily family, KeyRange range, Compaction.Options options) {
    return () -> {
      flush();
      return true;
    };
  }

  /// Roughly how many bytes the range takes on disk and in memory.
  long approximateSize(ColumnFamily family, KeyRange range);

  /// Roughly how many times larger the range's pairs are than its [#approximateSize]; at least 1.
  /// It reads a few pairs from each of `samples`.
  default double compressionRatio(ColumnFamily family, KeyRange range, List<byte[]> samples) {
    return 1;
  }

  /// Up to `parts - 1` ascending keys inside the range that split it into parts of similar size.
  List<byte[]> splitKeys(ColumnFamily family, KeyRange range, int parts);

  /// Creates a writer for an SST file that this or another engine can ingest.
  SstWriter sstWriter(Path file);

  /// Opens a file from [#sstWriter].
  SstReader sstReader(Path file);

  /// Atomically ingests non-overlapping files from [#sstWriter] into one column family, overwriting
  /// existing keys. On return the data is durable and the source files are gone. A corrupt file is
  /// rejected (FILE_CORRUPT) and changes nothing.
  void ingest(ColumnFamily family, List<Path> files);

  /// Sizes in bytes and counts, by name, for diagnostics and metrics. The names are stable.
  SortedMap<String, Long> statistics();

  /// Those of the [#statistics] that are cheap enough to poll, however many files there are.
  default SortedMap<String, Long> basicStatistics() {
    return statistics();
  }

  /// Flushes, unless a write has failed, and releases all resources. Close snapshots and cursors
  /// first. Idempotent.
  @Override
  void close();

  /// Throws if `key` is longer than [#KEY_BYTES_MAX].
  static void checkKey(byte[] key) {
    Invariant.check(
        key.length <= KEY_BYTES_MAX,
        () -> "key of " + key.length + " bytes exceeds the limit of " + KEY_BYTES_MAX);
  }
}
