package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;

/// Finds the raw pairs of one column family, for backups and change feeds. It stops at every stored
/// pair, so that the caller can pause anywhere. Not thread-safe; must be closed.
public final class RawPairScan implements AutoCloseable {
  private final Reads reads;
  private final ColumnFamily family;
  private final PairClassifier classifier;
  private final Cursor pairs;
  private final Cursor writes;
  private byte[] key = new byte[0];
  private boolean hasStarted;

  /// @param region contains `range`, whose start can lie between a value and its write record
  public RawPairScan(
      Reads reads,
      ColumnFamily family,
      KeyRange range,
      KeyRange region,
      PairClassifier classifier) {
    this.reads = reads;
    this.family = family;
    this.classifier = classifier;
    this.pairs = reads.cursor(family, range);
    this.writes = reads.cursor(ColumnFamily.WRITE, region);
  }

  /// Moves to the next stored pair. Returns false at the end, after which it must not be called
  /// again.
  public boolean next() {
    boolean found = hasStarted ? pairs.next() : pairs.seekToFirst();
    hasStarted = true;
    if (found) {
      key = pairs.key();
    }
    return found;
  }

  /// Whether the current pair is raw.
  public boolean isRaw() {
    boolean needsReference = classifier.format() == RawFormat.V1 && family == ColumnFamily.DEFAULT;
    return !classifier.hasTxnShape(family, key) || (needsReference && !isTxnValue());
  }

  /// The current stored key. Must not be modified.
  public byte[] key() {
    return key;
  }

  /// A copy of the current stored value.
  public byte[] value() {
    return pairs.value();
  }

  /// Whether a write record or a lock refers to the current key of `default`.
  private boolean isTxnValue() {
    var owner = StoredKeys.key(key);
    long startTs = StoredKeys.timestamp(key);
    // Newer versions sort first, so this visits those from the start ts on, oldest first.
    for (boolean more = writes.seekForPrevious(key);
        more && StoredKeys.isVersionOf(writes.key(), owner);
        more = writes.previous()) {
      if (WriteRecord.decode(writes.key(), writes.value()).startTs() == startTs) {
        return true;
      }
    }
    byte[] lock = reads.get(ColumnFamily.LOCK, owner.bytes());
    return lock != null && Lock.decode(owner, lock).startTs() == startTs;
  }

  @Override
  public void close() {
    pairs.close();
    writes.close();
  }
}
