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

/// A native RocksDB write batch. One JNI call per change is cheaper than encoding the batch in
/// Java. Not thread-safe.
///
/// Range deletions are held back and joined, because overlapping ones are expensive (see
/// [RangeDeletionBudget]). Only a later put into such a range depends on the order.
final class RocksBatch implements WriteBatch {
  private static final int TRANSFER_BYTES = 256 << 10;
  private static final ThreadLocal<Transfer> TRANSFER = ThreadLocal.withInitial(Transfer::allocate);

  /// Two views of one direct buffer.
  private record Transfer(ByteBuffer key, ByteBuffer value) {
    /// An overloaded store can run out of direct memory. The thread then passes arrays instead.
    static Transfer allocate() {
      ByteBuffer buffer;
      try {
        buffer = ByteBuffer.allocateDirect(TRANSFER_BYTES);
      } catch (OutOfMemoryError _) {
        buffer = ByteBuffer.allocate(0);
      }
      return new Transfer(buffer, buffer.duplicate());
    }
  }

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

  /// Passes the pair in direct memory. JNI would allocate a native copy of an array.
  @Override
  public void put(ColumnFamily family, byte[] key, ByteBuffer value) {
    int length = value.remaining();
    var transfer = TRANSFER.get();
    if (length >= transfer.key.capacity() - key.length) {
      WriteBatch.super.put(family, key, value);
      return;
    }
    beforePut(family, key);
    transfer.key.clear().put(key).flip();
    transfer.value.clear().put(key.length, value, value.position(), length);
    transfer.value.position(key.length).limit(key.length + length);
    try {
      batch.put(families.of(family), transfer.key, transfer.value);
    } catch (RocksDBException e) {
      throw failures.of("add a value to a batch", e);
    }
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
