package dev.cairn.engine.rocks;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads RocksDB properties for [dev.cairn.engine.Engine#statistics]. RocksDB computes most of them
/// under its database mutex, which scans and batch gets need for their snapshots. Thread-safe.
final class RocksStatistics {
  private final RocksDB db;
  private final ColumnFamilyHandles families;
  private final BlockCache cache;
  private final RocksErrorMapper failures;
  private final Map<ColumnFamily, FileSizes> fileSizes = new ConcurrentHashMap<>();

  /// Sums over the files of a column family.
  ///
  /// @param version RocksDB's super version, which changes whenever the files do
  private record FileSizes(long version, long sst, long blob, long blobGarbage) {}

  RocksStatistics(
      RocksDB db, ColumnFamilyHandles families, BlockCache cache, RocksErrorMapper failures) {
    this.db = db;
    this.families = families;
    this.cache = cache;
    this.failures = failures;
  }

  /// The properties for which RocksDB looks up every file in a hash table.
  Map<String, Long> expensive() {
    try {
      return Map.of(
          "sst_bytes_with_obsolete", db.getAggregatedLongProperty("rocksdb.total-sst-files-size"),
          "table_reader_bytes", db.getAggregatedLongProperty("rocksdb.estimate-table-readers-mem"));
    } catch (RocksDBException e) {
      throw failures.of("read statistics", e);
    }
  }

  /// All other properties.
  SortedMap<String, Long> basic() {
    var statistics = new TreeMap<String, Long>();
    statistics.put("block_cache_bytes", cache.usedBytes());
    try {
      statistics.put(
          "block_cache_capacity_bytes", db.getLongProperty("rocksdb.block-cache-capacity"));
      statistics.put(
          "memtable_bytes", db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));

      statistics.put(
          "pending_compaction_bytes",
          db.getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes"));
      statistics.put("running_flushes", db.getLongProperty("rocksdb.num-running-flushes"));
      statistics.put("running_compactions", db.getLongProperty("rocksdb.num-running-compactions"));
      statistics.put("background_errors", db.getLongProperty("rocksdb.background-errors"));
      statistics.put("snapshots", db.getLongProperty("rocksdb.num-snapshots"));
      var totals = db.getMapProperty("rocksdb.dbstats");
      statistics.put("write_stall_micros", total(totals, "db.user_write_stall_micros"));
      statistics.put("bytes_written", total(totals, "db.user_bytes_written"));
      statistics.put("keys_written", total(totals, "db.user_keys_written"));
      for (ColumnFamily family : ColumnFamily.values()) {
        statistics.put(
            "memtable_bytes." + family.familyName(),
            db.getLongProperty(families.of(family), "rocksdb.cur-size-all-mem-tables"));
        statistics.put(
            "estimated_keys." + family.familyName(),
            db.getLongProperty(families.of(family), "rocksdb.estimate-num-keys"));
        var sizes = fileSizes(family);
        statistics.put("sst_bytes." + family.familyName(), sizes.sst);
        statistics.merge("sst_bytes", sizes.sst, Long::sum);
        statistics.merge("blob_bytes", sizes.blob, Long::sum);
        statistics.merge("blob_garbage_bytes", sizes.blobGarbage, Long::sum);
        statistics.put(
            "memtable_entries." + family.familyName(),
            db.getLongProperty(families.of(family), "rocksdb.num-entries-active-mem-table"));
        statistics.put(
            "immutable_memtables." + family.familyName(),
            db.getLongProperty(families.of(family), "rocksdb.num-immutable-mem-table"));
        statistics.put(
            "level0_files." + family.familyName(),
            Long.parseLong(db.getProperty(families.of(family), "rocksdb.num-files-at-level0")));
      }
    } catch (RocksDBException e) {
      throw failures.of("read statistics", e);
    }
    return statistics;
  }

  private FileSizes fileSizes(ColumnFamily family) throws RocksDBException {
    var handle = families.of(family);
    long version = db.getLongProperty(handle, "rocksdb.current-super-version-number");
    var sizes = fileSizes.get(family);
    if (sizes == null || sizes.version != version) {
      sizes =
          new FileSizes(
              version,
              db.getLongProperty(handle, "rocksdb.live-sst-files-size"),
              db.getLongProperty(handle, "rocksdb.live-blob-file-size"),
              db.getLongProperty(handle, "rocksdb.live-blob-file-garbage-size"));
      fileSizes.put(family, sizes);
    }
    return sizes;
  }

  /// One of the sums that RocksDB keeps even without its optional statistics, which slow reads
  /// down.
  private static long total(Map<String, String> totals, String name) {
    return Long.parseLong(Invariant.present(totals.get(name), "a sum in rocksdb.dbstats"));
  }
}
