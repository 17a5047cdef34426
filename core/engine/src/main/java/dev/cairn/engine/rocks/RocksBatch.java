package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListeners;
import dev.cairn.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDBException;

/// A native RocksDB write batch. One native call per change is cheaper than encoding the batch in
/// Java. Not thread-safe.
///
/// Range deletions are held back and joined, because overlapping ones are expensive (see
/// [RangeDeletionBudget]). Only a later put into such a range depends on the order.
final class RocksBatch implements WriteBatch {
  private final ColumnFamilyHandles families;
  private final RocksErrorMapper failures;
  private final PutListeners.Told putListeners;
  private final org.rocksdb.WriteBatch batch = new org.rocksdb.WriteBatch();
  private final Map<ColumnFamily, DeferredRanges> deferred = new EnumMap<>(ColumnFamily.class);
  private final List<RangeDeletionBudget.Deletion> rangeDeletions = new ArrayList<>();

  private long deferredBytes;
  private int count;

  RocksBatch(ColumnFamilyHandles families, RocksErrorMapper failures, PutListeners puts) {
    this.families = families;
    this.failures = failures;
    this.putListeners = puts.begin();
  }

  @Override
  public void put(ColumnFamily family, byte[] key, byte[] value) {
    beforePut(family, key);
    try {
      batch.put(families.of(family), key, value);
    } catch (RocksDBException e) {
      throw failures.of("add a value to a batch", e);
    }
    count++;
  }

  @Override
  public void put(ColumnFamily family, byte[] key, ByteBuffer value) {
    if (!NativeApi.IS_AVAILABLE || value.remaining() > NativeBatchPut.VALUE_BYTES_MAX) {
      WriteBatch.super.put(family, key, value);
      return;
    }
    beforePut(family, key);
    NativeBatchPut.put(batch, families.of(family), key, value);
    count++;
  }

  private void beforePut(ColumnFamily family, byte[] key) {
    Engine.checkKey(key);
    putListeners.tell(family, key);
    var ranges = deferred.get(family);
    var around = ranges == null ? null : ranges.removeAround(Key.of(key));
    if (around != null) {
      addRangeDeletion(family, around);
    }
  }

  @Override
  public void delete(ColumnFamily family, byte[] key) {
    Engine.checkKey(key);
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
    var bounded = new KeyRange(range.start(), Key.of(RangeBounds.endOf(range)));
    deferred.computeIfAbsent(family, _ -> new DeferredRanges()).add(bounded);
    deferredBytes += (long) range.start().length() + range.end().length();
    count++;
  }

  private void addRangeDeletion(ColumnFamily family, KeyRange range) {
    try {
      batch.deleteRange(families.of(family), range.start().bytes(), range.end().bytes());
    } catch (RocksDBException e) {
      throw failures.of("add a range deletion to a batch", e);
    }
    rangeDeletions.add(new RangeDeletionBudget.Deletion(family, range));
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public long sizeBytes() {
    return batch.getDataSize() + deferredBytes;
  }

  @Override
  public void clear() {
    batch.clear();
    deferred.clear();
    deferredBytes = 0;
    rangeDeletions.clear();
    count = 0;
    putListeners.over();
  }

  @Override
  public void close() {
    batch.close();
    putListeners.over();
  }

  org.rocksdb.WriteBatch toRocks() {
    if (!deferred.isEmpty()) {
      deferred.forEach(
          (family, ranges) -> ranges.all().forEach(range -> addRangeDeletion(family, range)));
      deferred.clear();
      deferredBytes = 0;
    }
    return batch;
  }

  /// The range deletions in the result of [#toRocks].
  List<RangeDeletionBudget.Deletion> rangeDeletions() {
    return rangeDeletions;
  }

  boolean belongsTo(ColumnFamilyHandles others) {
    return families == others;
  }
}
