package dev.cairn.coprocessor.codec;

import dev.cairn.coprocessor.context.RequestException;

/// The parts of the value of an index entry.
///
/// ```
/// value     = short | tail-length:u8 [125 1] [handle] [partition] [restored] tail
/// short     = at most 9 bytes, starting with the integer handle if the entry is unique
/// handle    = 127 length:u16 datum+          the clustered handle of a unique entry
/// partition = 126 id                         in a global index
/// restored  = a row in format 2 with what the sort keys of strings have lost
/// tail      = the integer handle of a unique entry, or less than 8 bytes of padding
/// ```
///
/// Numbers are big-endian. `125 1` marks the layout for clustered tables, which restores strings
/// with a binary collation from the number of their trailing spaces.
final class IndexValue {
  static final int PARTITION_FLAG = 126;

  private static final int VERSION_FLAG = 125;
  private static final int HANDLE_FLAG = 127;
  private static final int SHORT_BYTES_MAX = 9;
  private static final int ABSENT = -1;

  private final byte[] bytes;
  private boolean isClusteredLayout;
  private int handleStart = ABSENT;
  private int handleEnd;
  private int partitionStart = ABSENT;
  private int restoredStart = ABSENT;
  private int tailStart;

  IndexValue(byte[] bytes) {
    this.bytes = bytes;
    if (bytes.length > SHORT_BYTES_MAX) {
      split();
    }
  }

  private void split() {
    tailStart = bytes.length - (bytes[0] & 0xff);
    if (tailStart < 1) {
      throw RequestException.undecodable("the index value is shorter than its tail");
    }
    var reader = new DatumReader(bytes, 1, tailStart);
    if (reader.accept(VERSION_FLAG)) {
      int version = reader.readByte();
      if (version != 1) {
        throw RequestException.undecodable("unknown index value version " + version);
      }
      isClusteredLayout = true;
    }
    if (reader.accept(HANDLE_FLAG)) {
      handleStart = reader.advance(reader.readByte() << Byte.SIZE | reader.readByte());
      handleEnd = reader.position();
    }
    if (reader.accept(PARTITION_FLAG)) {
      partitionStart = reader.advance(Long.BYTES);
    }
    if (reader.accept(RowV2.VERSION)) {
      restoredStart = reader.position() - 1;
    }
  }

  boolean isClusteredLayout() {
    return isClusteredLayout;
  }

  long integerHandle() {
    if (bytes.length - tailStart < Long.BYTES) {
      throw RequestException.undecodable("the index entry has no handle");
    }
    return FixedWidth.big64(bytes, tailStart);
  }

  DatumReader clusteredHandle() {
    if (handleStart == ABSENT) {
      throw RequestException.undecodable("the index entry has no handle");
    }
    return new DatumReader(bytes, handleStart, handleEnd);
  }

  boolean hasPartition() {
    return partitionStart != ABSENT;
  }

  long partition() {
    return FixedWidth.comparableInt(bytes, partitionStart);
  }

  /// Points `row` at the restored data. Returns false if there is none.
  boolean wrapRestored(RowV2 row) {
    if (restoredStart != ABSENT) {
      row.wrap(bytes, restoredStart, tailStart);
    }
    return restoredStart != ABSENT;
  }
}
