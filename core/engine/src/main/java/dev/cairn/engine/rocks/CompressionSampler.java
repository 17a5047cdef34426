package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import java.util.List;

/// Estimates a range's compression ratio. It reads a few short parts, and compares the size of
/// their pairs with their size in the engine. The properties of files would not do: most files of
/// the upper levels overlap the range but hold little of it.
final class CompressionSampler {
  /// The engine's sizes are in whole blocks, so a part must span several.
  private static final int PART_BYTES_MIN = 4 * NativeOptions.BLOCK_BYTES;

  private static final int PART_BYTES_MAX = 16 * NativeOptions.BLOCK_BYTES;
  private static final int PART_DIVISOR = 64;

  /// The parts of a smaller range would span too few blocks.
  private static final long RANGE_BYTES_MIN = 256 << 10;

  /// A lower ratio is within the error of the method.
  private static final double RATIO_MIN = 1.2;

  private CompressionSampler() {}

  static double ratio(Engine engine, ColumnFamily family, KeyRange range, List<byte[]> starts) {
    long size = engine.approximateSize(family, range);
    if (size < RANGE_BYTES_MIN) {
      return 1;
    }
    int partBytes = Math.clamp(size / PART_DIVISOR, PART_BYTES_MIN, PART_BYTES_MAX);
    long read = 0;
    long stored = 0;
    try (var snapshot = engine.snapshot()) {
      snapshot.prepareBulkScan();
      try (var cursor = snapshot.cursor(family, range)) {
        for (byte[] start : starts) {
          read += readPart(cursor, start, partBytes);
          var end = cursor.valid() ? Key.of(cursor.key()) : range.end();
          stored += engine.approximateSize(family, new KeyRange(Key.of(start), end));
        }
      }
    }
    double ratio = stored == 0 ? 1 : (double) read / stored;
    return ratio < RATIO_MIN ? 1 : ratio;
  }

  private static long readPart(Cursor cursor, byte[] start, int partBytes) {
    long bytes = 0;
    for (boolean more = cursor.seek(start); more && bytes < partBytes; more = cursor.next()) {
      bytes += (long) cursor.key().length + cursor.valueLength();
    }
    return bytes;
  }
}
