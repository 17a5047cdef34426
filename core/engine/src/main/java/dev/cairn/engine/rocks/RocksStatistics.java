package dev.cairn.engine.rocks;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Reads RocksDB properties for [dev.cairn.engine.Engine#statistics].
final class RocksStatistics {
  private RocksStatistics() {}

  static SortedMap<String, Long> of(
      RocksDB db, ColumnFamilyHandles families, BlockCache cache, RocksErrorMapper failures) {
    var statistics = new TreeMap<String, Long>();
    statistics.put("block_cache_bytes", cache.usedBytes());
    try {
      statistics.put(
          "block_cache_capacity_bytes", db.getLongProperty("rocksdb.block-cache-capacity"));
      statistics.put(
          "memtable_bytes", db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));
      statistics.put("sst_bytes", db.getAggregatedLongProperty("rocksdb.live-sst-files-size"));
      statistics.put(
          "sst_bytes_with_obsolete", db.getAggregatedLongProperty("rocksdb.total-sst-files-size"));
      statistics.put("blob_bytes", db.getLongProperty("rocksdb.live-blob-file-size"));
      statistics.put(
          "blob_garbage_bytes", db.getLongProperty("rocksdb.live-blob-file-garbage-size"));
      statistics.put(
          "table_reader_bytes", db.getAggregatedLongProperty("rocksdb.estimate-table-readers-mem"));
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
        statistics.put(
            "sst_bytes." + family.familyName(),
            db.getLongProperty(families.of(family), "rocksdb.live-sst-files-size"));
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

  /// One of the sums that RocksDB keeps even without its optional statistics, which slow reads
  /// down.
  private static long total(Map<String, String> totals, String name) {
    return Long.parseLong(Invariant.present(totals.get(name), "a sum in rocksdb.dbstats"));
  }
}
