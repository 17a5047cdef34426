package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListeners;
import dev.cairn.engine.WriteBatch;
import org.rocksdb.RocksDBException;

/// A native RocksDB write batch. One JNI call per change is cheaper than encoding the batch in
/// Java. Not thread-safe.
final class RocksBatch implements WriteBatch {
  private final ColumnFamilyHandles families;
  private final RocksErrorMapper failures;
  private final PutListeners.Told putListeners;
  private final org.rocksdb.WriteBatch batch = new org.rocksdb.WriteBatch();
  private int count;

  RocksBatch(ColumnFamilyHandles families, RocksErrorMapper failures, PutListeners puts) {
    this.families = families;
    this.failures = failures;
    this.putListeners = puts.begin();
  }

  @Override
  public void put(ColumnFamily family, byte[] key, byte[] value) {
    checkKey(key);
    putListeners.tell(family, key);
    try {
      batch.put(families.of(family), key, value);
    } catch (RocksDBException e) {
      throw failures.of("add a value to a batch", e);
    }
    count++;
  }

  @Override
  public void delete(ColumnFamily family, byte[] key) {
    checkKey(key);
    try {
      batch.delete(families.of(family), key);
    } catch (RocksDBException e) {
      throw failures.of("add a deletion to a batch", e);
    }
    count++;
  }

  @Override
  public void deleteRange(ColumnFamily family, KeyRange range) {
    if (RangeBounds.isEmpty(range)) {
      return;
    }
    try {
      batch.deleteRange(families.of(family), range.start().bytes(), RangeBounds.endOf(range));
    } catch (RocksDBException e) {
      throw failures.of("add a range deletion to a batch", e);
    }
    count++;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public long sizeBytes() {
    return batch.getDataSize();
  }

  @Override
  public void clear() {
    batch.clear();
    count = 0;
    putListeners.over();
  }

  @Override
  public void close() {
    batch.close();
    putListeners.over();
  }

  org.rocksdb.WriteBatch toRocks() {
    return batch;
  }

  boolean belongsTo(ColumnFamilyHandles others) {
    return families == others;
  }

  static void checkKey(byte[] key) {
    Invariant.check(
        key.length <= Engine.KEY_BYTES_MAX,
        () -> "key of " + key.length + " bytes exceeds the limit of " + Engine.KEY_BYTES_MAX);
  }
}
