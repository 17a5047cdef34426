package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Engine;
import java.util.Arrays;

/// Converts key ranges to RocksDB bounds. RocksDB cannot express an unbounded end, so a key greater
/// than every valid key stands in for it.
final class RangeBounds {
  private static final byte[] MAX_KEY = new byte[Engine.KEY_BYTES_MAX + 1];

  static {
    Arrays.fill(MAX_KEY, (byte) 0xff);
  }

  private RangeBounds() {}

  /// The exclusive end key of the range. Must not be modified.
  static byte[] endOf(KeyRange range) {
    return range.end().isEmpty() ? MAX_KEY : range.end().bytes();
  }

  static boolean isEmpty(KeyRange range) {
    Key end = range.end();
    return !end.isEmpty() && range.start().equals(end);
  }
}
