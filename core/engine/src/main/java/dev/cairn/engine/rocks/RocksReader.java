package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/// Reads the database with one set of read options, which it owns. Thread-safe.
final class RocksReader implements Reads, AutoCloseable {

  private final RocksDB db;
  private final ColumnFamilyHandles families;
  private final RocksErrorMapper failures;
  private final AtomicInteger openCursors;
  private final @Nullable Snapshot snapshot;
  private final SlowScans slowScans;
  private final ReadTier tier;
  private final ReadOptions options;
  private volatile boolean isBulkScan;

  RocksReader(
      RocksDB db,
      ColumnFamilyHandles families,
      RocksErrorMapper failures,
      AtomicInteger openCursors,
      SlowScans slowScans,
      @Nullable Snapshot snapshot,
      ReadTier tier) {
    this.db = db;
    this.families = families;
    this.failures = failures;
    this.openCursors = openCursors;
    this.slowScans = slowScans;
    this.snapshot = snapshot;
    this.tier = tier;
    this.options = newReadOptions();
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    if (tier == ReadTier.BLOCK_CACHE_TIER && NativeApi.IS_AVAILABLE) {
      return NativeCachedGet.get(db, families.of(family), options, key);
    }
    try {
      return db.get(families.of(family), options, key);
    } catch (RocksDBException e) {
      throw failure("read a value", e);
    }
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    var meter = new ScanMeter(db, family, range, slowScans);
    return RocksCursor.open(db, families.of(family), newReadOptions(), range, this, meter);
  }

  RuntimeException failure(String action, RocksDBException cause) {
    var status = cause.getStatus();
    return tier == ReadTier.BLOCK_CACHE_TIER
            && status != null
            && status.getCode() == Status.Code.Incomplete
        ? new CacheMissException()
        : failures.of(action, cause);
  }

  void prepareBulkScan() {
    isBulkScan = true;
  }

  AtomicInteger openCursors() {
    return openCursors;
  }

  private ReadOptions newReadOptions() {
    var fresh = new ReadOptions().setReadTier(tier);
    if (snapshot != null) {
      fresh.setSnapshot(snapshot);
    }
    return fresh.setFillCache(!isBulkScan);
  }

  @Override
  public void close() {
    options.close();
  }
}
