package dev.cairn.pd.schedule.rule;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Limits how many rules cover one key. An index lists the rules of each piece of the key space, so
/// nested ranges would take memory in the square of their number.
public final class RuleOverlap {
  private static final int RULES_PER_KEY_MAX = 100;

  private RuleOverlap() {}

  /// Throws [IllegalArgumentException] if a change raises the overlap beyond the limit.
  public static void check(Stream<KeyRange> before, Stream<KeyRange> after) {
    int overlap = highest(after);
    if (overlap > RULES_PER_KEY_MAX && overlap > highest(before)) {
      throw new IllegalArgumentException(
          "%d rules would cover the same key, but the limit is %d"
              .formatted(overlap, RULES_PER_KEY_MAX));
    }
  }

  private static int highest(Stream<KeyRange> ranges) {
    var steps = new TreeMap<Key, Integer>();
    ranges.forEach(range -> {
      steps.merge(range.start(), 1, Integer::sum);
      if (!range.end().isEmpty()) {
        steps.merge(range.end(), -1, Integer::sum);
      }
    });
    int covering = 0;
    int highest = 0;
    for (int step : steps.values()) {
      covering += step;
      highest = Math.max(highest, covering);
    }
    return highest;
  }
}
