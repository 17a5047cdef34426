package dev.cairn.coprocessor.analyze;

import com.google.common.hash.Hashing;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import kvproto.tipb.CMSketch;
import kvproto.tipb.CMSketchRow;

/// Estimates how often values occur (Cormode and Muthukrishnan 2005).
final class CountMinSketch {
  private static final int COUNTERS_MAX = 1 << 24;

  /// A counter, and its share of the response.
  private static final long COUNTER_BYTES = 4 * Integer.BYTES;

  private static final long ROW_BYTES = 128;

  private final int[][] rows;

  /// A depth or width of 0 gives a sketch that counts nothing.
  CountMinSketch(int depth, int width, MemoryBudget memory) {
    if (depth < 0 || width < 0 || (long) depth * width > COUNTERS_MAX) {
      throw RequestException.malformed(
          "cmsketch_depth times cmsketch_width must be from 0 to " + COUNTERS_MAX);
    }
    int rowCount = width == 0 ? 0 : depth;
    memory.reserve(rowCount * (ROW_BYTES + width * COUNTER_BYTES));
    this.rows = new int[rowCount][width];
  }

  int depth() {
    return rows.length;
  }

  /// Adds `count`, which may be negative, for the first `length` bytes of `value`.
  void add(byte[] value, int length, long count) {
    if (rows.length == 0) {
      return;
    }
    var hashes =
        ByteBuffer.wrap(Hashing.murmur3_128().hashBytes(value, 0, length).asBytes())
            .order(ByteOrder.LITTLE_ENDIAN);
    long hash = hashes.getLong();
    long stride = hashes.getLong();
    for (var row : rows) {
      row[(int) Long.remainderUnsigned(hash, row.length)] += (int) count;
      hash += stride;
    }
  }

  CMSketch.Builder toProto() {
    var sketch = CMSketch.newBuilder();
    for (var row : rows) {
      var counters = CMSketchRow.newBuilder();
      Arrays.stream(row).forEach(counters::addCounters);
      sketch.addRows(counters);
    }
    return sketch;
  }
}
