package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;

/// A cursor over the `lock` or `write` column family that skips the pairs of raw clients, whose
/// keys are not in the transactional encoding. For one thread.
public final class TxnCursor implements Cursor {
  private final Cursor cursor;
  private final int suffixBytes;
  private byte[] key = {};

  private TxnCursor(Cursor cursor, int suffixBytes) {
    this.cursor = cursor;
    this.suffixBytes = suffixBytes;
  }

  /// Over the locks in `range`.
  public static Cursor locks(Reads reads, KeyRange range) {
    return new TxnCursor(reads.cursor(ColumnFamily.LOCK, range), 0);
  }

  /// Over the write records in `range`.
  public static Cursor writes(Reads reads, KeyRange range) {
    return writes(reads.cursor(ColumnFamily.WRITE, range));
  }

  /// Over the write records of a cursor of that column family, which it then owns.
  static Cursor writes(Cursor records) {
    return new TxnCursor(records, Long.BYTES);
  }

  private boolean skipRaw(boolean positioned, boolean forward) {
    for (boolean more = positioned; more; more = forward ? cursor.next() : cursor.previous()) {
      key = cursor.key();
      if (MemComparable.isEncoded(key, key.length - suffixBytes)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean seekToFirst() {
    return skipRaw(cursor.seekToFirst(), true);
  }

  @Override
  public boolean seekToLast() {
    return skipRaw(cursor.seekToLast(), false);
  }

  @Override
  public boolean seek(byte[] target) {
    return skipRaw(cursor.seek(target), true);
  }

  @Override
  public boolean seekForPrevious(byte[] target) {
    return skipRaw(cursor.seekForPrevious(target), false);
  }

  @Override
  public boolean next() {
    return skipRaw(cursor.next(), true);
  }

  @Override
  public boolean previous() {
    return skipRaw(cursor.previous(), false);
  }

  @Override
  public boolean valid() {
    return cursor.valid();
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return cursor.value();
  }

  @Override
  public int valueLength() {
    return cursor.valueLength();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
