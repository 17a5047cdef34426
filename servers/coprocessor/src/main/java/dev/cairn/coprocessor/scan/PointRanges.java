package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// TiDB asks for one key as the range of all keys that start with it. Where no longer key can
/// exist, the range of that key alone lets the source do a point read instead of a seek.
final class PointRanges {
  private PointRanges() {}

  /// @param isComplete whether a key cannot be the prefix of another
  static List<KeyRange> narrow(List<KeyRange> ranges, Predicate<byte[]> isComplete) {
    var narrowed = new ArrayList<KeyRange>(ranges.size());
    for (var range : ranges) {
      var start = range.start().bytes();
      boolean isPoint = isIncrement(start, range.end().bytes()) && isComplete.test(start);
      narrowed.add(isPoint ? new KeyRange(range.start(), range.start().next()) : range);
    }
    return narrowed;
  }

  /// Whether `end` is `start` plus 1, both read as big-endian numbers of one length.
  private static boolean isIncrement(byte[] start, byte[] end) {
    if (start.length != end.length) {
      return false;
    }
    int last = start.length - 1;
    while (last >= 0 && start[last] == (byte) 0xff && end[last] == 0) {
      last--;
    }
    return last >= 0
        && (start[last] & 0xff) + 1 == (end[last] & 0xff)
        && Arrays.equals(start, 0, last, end, 0, last);
  }
}
