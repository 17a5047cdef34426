package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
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
/// record or a lock refers to each. It reads nothing for a key of another shape. Not thread-safe;
/// must be closed.
public final class TxnValues implements AutoCloseable {
  private static final PairClassifier CLASSIFIER = new PairClassifier(RawFormat.V1);

  private final Reads snapshot;
  private final KeyRange region;
  private @Nullable Cursor writes;

  /// @param snapshot must not change, since a commit moves the reference from a lock to a write
  ///   record
  public TxnValues(Reads snapshot, KeyRange region) {
    this.snapshot = snapshot;
    this.region = region;
  }

  /// Whether `key` is an encoded key followed by a timestamp.
  public static boolean mayContain(byte[] key) {
    return CLASSIFIER.hasTxnShape(ColumnFamily.DEFAULT, key);
  }

  /// Looks up a single key, for which [#mayContain] must hold.
  public static boolean contains(Reads snapshot, byte[] key) {
    var records = new KeyRange(StoredKeys.key(key), Key.of(key).next());
    try (var values = new TxnValues(snapshot, records)) {
      return values.contains(key);
    }
  }

  /// Whether a transaction refers to `key`. A record that cannot be decoded may do so, and counts.
  public boolean contains(byte[] key) {
    try {
      return mayContain(key) && (isCommitted(key) || isPrewritten(key));
    } catch (RecordException _) {
      return true;
    }
  }

  private boolean isCommitted(byte[] key) {
    if (writes == null) {
      writes = snapshot.cursor(ColumnFamily.WRITE, region);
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
