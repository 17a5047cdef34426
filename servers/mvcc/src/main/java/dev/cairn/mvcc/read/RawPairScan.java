package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.PairClassifier;

/// Finds the raw pairs of one column family, for backups and change feeds. It stops at every stored
/// pair, so that the caller can pause anywhere. Not thread-safe; must be closed.
public final class RawPairScan implements AutoCloseable {

  private final ColumnFamily family;
  private final PairClassifier classifier;
  private final Cursor pairs;
  private final TxnValues txnValues;
  private byte[] key = new byte[0];
  private boolean hasStarted;

  /// @param region contains `range`, whose start can lie between a value and its write record
  public RawPairScan(
      Reads reads,
      ColumnFamily family,
      KeyRange range,
      KeyRange region,
      PairClassifier classifier) {
    this.family = family;
    this.classifier = classifier;
    this.pairs = reads.cursor(family, range);
    this.txnValues = new TxnValues(reads, region);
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
    return !classifier.hasTxnShape(family, key) || (needsReference && !txnValues.contains(key));
  }

  /// The current stored key. Must not be modified.
  public byte[] key() {
    return key;
  }

  /// A copy of the current stored value.
  public byte[] value() {
    return pairs.value();
  }

  @Override
  public void close() {
    pairs.close();
    txnValues.close();
  }
}
