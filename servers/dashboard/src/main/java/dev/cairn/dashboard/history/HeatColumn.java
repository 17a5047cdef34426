package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.Arrays;
import java.util.List;

/// The traffic of one step by key range. The busiest Regions are listed one by one. The traffic of
/// all others is summed in cells, each of which covered an equal number of Regions at the time.
///
/// @param recordedMillis how much of the step a leader has recorded
record HeatColumn(long time, long recordedMillis, List<Span> busiest, List<Span> cells)
    implements HistoryEntry {
  static final int BUSIEST_MAX = 64;
  static final int CELLS_MAX = 64;

  /// One byte more than the dashboard shows, so that it still marks the key as cut.
  static final int KEY_BYTES_MAX = 257;

  /// A span with its range, flow and two keys, without the keys' contents.
  private static final int SPAN_BYTES = 184;

  private static final int OBJECT_BYTES = 128;

  /// The most heap that one span retains.
  static final int SPAN_BYTES_MAX = SPAN_BYTES + 2 * KEY_BYTES_MAX + 1;

  /// The traffic in a key range.
  record Span(KeyRange range, Flow flow) {}

  HeatColumn {
    busiest = List.copyOf(busiest);
    cells = List.copyOf(cells);
  }

  /// The range with its keys cut. Regions that differ only after the cut get the same range.
  static KeyRange cut(KeyRange range) {
    var start = cut(range.start());
    var end = cut(range.end());
    return new KeyRange(start, !end.isEmpty() && end.equals(start) ? start.next() : end);
  }

  static Key cut(Key key) {
    return key.length() <= KEY_BYTES_MAX ? key : Key.of(Arrays.copyOf(key.bytes(), KEY_BYTES_MAX));
  }

  @Override
  public long heapBytes() {
    return OBJECT_BYTES + heapBytes(busiest) + heapBytes(cells);
  }

  private static long heapBytes(List<Span> spans) {
    long bytes = 0;
    for (var span : spans) {
      bytes += SPAN_BYTES + span.range().start().length() + span.range().end().length();
    }
    return bytes;
  }
}
