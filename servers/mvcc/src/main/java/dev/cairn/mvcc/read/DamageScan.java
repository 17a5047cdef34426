package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.read.KeyDamage.LockState;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds the keys with a lock or write record that cannot be decoded, or whose newest value is
/// missing. It does not look for the values of older versions, which GC removes anyway. Not
/// thread-safe; must be closed.
public final class DamageScan implements AutoCloseable {
  /// Visiting a record costs about as much as reading this many bytes.
  private static final int RECORD_COST_BYTES = 512;

  private final Cursor locks;
  private final Cursor writes;
  private final Cursor values;
  private boolean hasStarted;
  private long costBytes;

  public DamageScan(Reads reads, KeyRange range) {
    locks = TxnCursor.locks(reads, range);
    writes = TxnCursor.writes(reads, range);
    // Unlike a lookup, a cursor can keep its blocks out of the cache.
    values = reads.cursor(ColumnFamily.DEFAULT, range);
  }

  /// The key that [#inspectNext] reads, or null at the end.
  public @Nullable Key nextKey() {
    if (!hasStarted) {
      hasStarted = true;
      locks.seekToFirst();
      writes.seekToFirst();
    }
    var locked = locks.valid() ? Key.of(locks.key()) : null;
    var written = writes.valid() ? StoredKeys.key(writes.key()) : null;
    return locked == null || (written != null && written.compareTo(locked) < 0) ? written : locked;
  }

  /// Reads all records of the next key. Returns null if they are intact.
  public @Nullable KeyDamage inspectNext() {
    var key = Invariant.present(nextKey(), "a key to inspect");
    var lock = inspectLock(key);
    var corruptWrites = new ArrayList<Long>();
    boolean isHidden = false;
    boolean isValueLost = false;
    long newestTs = 0;
    for (; writes.valid() && StoredKeys.isVersionOf(writes.key(), key); writes.next()) {
      costBytes += RECORD_COST_BYTES;
      long timestamp = StoredKeys.timestamp(writes.key());
      var record = WriteRecord.tryDecode(writes.key(), writes.value());
      if (record == null) {
        corruptWrites.add(timestamp);
      } else {
        newestTs = Timestamps.max(newestTs, timestamp);
      }
      if (!isHidden && (record == null || record.kind().isChange())) {
        isValueLost = record == null || lacksValue(key, record);
        isHidden = true;
      }
    }
    return lock == LockState.NONE_OR_INTACT && corruptWrites.isEmpty() && !isValueLost
        ? null
        : new KeyDamage(key, lock, corruptWrites, isValueLost, newestTs);
  }

  private LockState inspectLock(Key key) {
    if (!locks.valid() || !Arrays.equals(locks.key(), key.bytes())) {
      return LockState.NONE_OR_INTACT;
    }
    costBytes += RECORD_COST_BYTES;
    var lock = Lock.tryDecode(key, locks.value());
    locks.next();
    if (lock == null) {
      return LockState.CORRUPT;
    }
    return lock.hasLongValue() && !hasValue(key, lock.startTs())
        ? LockState.VALUE_MISSING
        : LockState.NONE_OR_INTACT;
  }

  private boolean lacksValue(Key key, WriteRecord record) {
    return record.kind() == WriteRecord.Kind.PUT
        && record.shortValue() == null
        && record.isValidAt(Timestamps.MAX)
        && !hasValue(key, record.startTs());
  }

  /// Values are in the order of their keys, so one step usually replaces a seek.
  private boolean hasValue(Key key, long startTs) {
    byte[] place = StoredKeys.version(key, startTs);
    boolean found =
        (values.valid() && values.next() && Arrays.equals(values.key(), place))
            || (values.seek(place) && Arrays.equals(values.key(), place));
    costBytes += found ? values.valueLength() : 0;
    return found;
  }

  /// The work so far, as a number of bytes.
  public long costBytes() {
    return costBytes;
  }

  @Override
  public void close() {
    locks.close();
    writes.close();
    values.close();
  }
}
