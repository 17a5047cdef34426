package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import org.jspecify.annotations.Nullable;

/// Recognizes the long values of transactions among the pairs of `default` in API V1: a write
/// record or a lock refers to each. It reads nothing for a key of another shape. In `write` and
/// `lock` the shape alone decides. Not thread-safe; must be closed.
public final class TxnValues implements AutoCloseable {
  private static final PairClassifier CLASSIFIER = new PairClassifier(RawFormat.V1);

  /// After so many lookups, it pays to find out whether the Region has any record.
  private static final int LOOKUPS_BEFORE_PROBE = 8;

  private final Reads snapshot;
  private final KeyRange region;
  private @Nullable Cursor writes;
  private int lookups;
  private boolean mayHaveRecords = true;

  /// @param snapshot must not change, since a commit moves the reference from a lock to a write
  ///   record
  public TxnValues(Reads snapshot, KeyRange region) {
    this.snapshot = snapshot;
    this.region = region;
  }

  /// Whether `key` is an encoded key followed by a timestamp.
  public static boolean mayContain(byte[] key) {
    return mayContain(ColumnFamily.DEFAULT, key);
  }

  /// Whether `key` has the shape of a transaction's key in that column family.
  public static boolean mayContain(ColumnFamily family, byte[] key) {
    return CLASSIFIER.hasTxnShape(family, key);
  }

  /// Whether a raw pair under `key` would be taken for a lock or a write record, or would sort
  /// among the write records of a key.
  public static boolean isReserved(ColumnFamily family, byte[] key) {
    return family == ColumnFamily.WRITE
        ? MemComparable.isEncoded(MemComparable.withoutWhatFollows(key))
        : family == ColumnFamily.LOCK && mayContain(family, key);
  }

  /// Looks up a single key, for which [#mayContain] must hold.
  public static boolean contains(Reads snapshot, byte[] key) {
    var records = new KeyRange(StoredKeys.key(key), Key.of(key).next());
    try (var values = new TxnValues(snapshot, records)) {
      return values.contains(key);
    }
  }

  /// Whether the pair under `key` in that column family belongs to a transaction.
  public boolean contains(ColumnFamily family, byte[] key) {
    return family == ColumnFamily.DEFAULT ? contains(key) : mayContain(family, key);
  }

  /// Whether a transaction refers to `key`. A record that cannot be decoded may do so, and counts.
  public boolean contains(byte[] key) {
    try {
      return mayContain(key) && mayHaveRecords() && (isCommitted(key) || isPrewritten(key));
    } catch (RecordException _) {
      return true;
    }
  }

  private boolean mayHaveRecords() {
    if (++lookups == LOOKUPS_BEFORE_PROBE) {
      mayHaveRecords = hasPairs(ColumnFamily.WRITE) || hasPairs(ColumnFamily.LOCK);
    }
    return mayHaveRecords;
  }

  private boolean hasPairs(ColumnFamily family) {
    try (var cursor = snapshot.cursor(family, region)) {
      return cursor.seekToFirst();
    }
  }

  private boolean isCommitted(byte[] key) {
    if (writes == null) {
      writes = snapshot.searchCursor(ColumnFamily.WRITE, region);
    }
    var owner = StoredKeys.key(key);
    // Newer versions sort first, so this visits those from the start ts on, oldest first.
    for (boolean more = writes.seekForPrevious(key);
        more && StoredKeys.isVersionOf(writes.key(), owner);
        more = writes.previous()) {
      var record = WriteRecord.decode(writes.key(), writes.value());
      if (record.startTs() == StoredKeys.timestamp(key)) {
        return record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null;
      }
    }
    return false;
  }

  private boolean isPrewritten(byte[] key) {
    var owner = StoredKeys.key(key);
    byte[] stored = snapshot.get(ColumnFamily.LOCK, owner.bytes());
    if (stored == null) {
      return false;
    }
    var lock = Lock.decode(owner, stored);
    return lock.startTs() == StoredKeys.timestamp(key)
        && lock.kind() == Lock.Kind.PUT
        && lock.shortValue() == null;
  }

  @Override
  public void close() {
    if (writes != null) {
      writes.close();
    }
  }
}
