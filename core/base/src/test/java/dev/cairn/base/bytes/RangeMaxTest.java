package dev.cairn.base.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares [RangeMax] with an array that has one value for each of a few keys.
final class RangeMaxTest {
  private static final int KEYS = 10;

  /// Key 0 is the empty key; as the end of a range, [#KEYS] is unbounded.
  private static Key key(int i) {
    return i == 0 || i == KEYS ? Key.EMPTY : Key.of(new byte[] {(byte) (i * 25)});
  }

  @Test
  @Tag("seeded")
  void randomRaisesMatchTheModel() {
    long seed = Long.getLong("cairn.seed", 1);
    var random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      var ranges = new RangeMax<>(2);
      int[] model = new int[KEYS];
      Arrays.fill(model, 2);
      for (int step = 0; step < 20; step++) {
        var where = "seed " + seed + ", round " + round + ", step " + step;
        assertMatches(ranges, model, where);
        int start = random.nextInt(KEYS);
        int end = random.nextInt(Math.max(start, 1), KEYS + 1);
        int value = random.nextInt(4 + step / 2);
        ranges.raise(new KeyRange(key(start), key(end)), value);
        for (int i = start; i < end; i++) {
          model[i] = Math.max(model[i], value);
        }
      }
    }
  }

  private static void assertMatches(RangeMax<Integer> ranges, int[] model, String where) {
    var spans = new ArrayList<RangeMax.Span<Integer>>();
    int start = 0;
    for (int i = 0; i < KEYS; i++) {
      assertThat(ranges.get(key(i))).as(where).isEqualTo(model[i]);
      assertThat(ranges.get(key(i).next())).as(where).isEqualTo(model[i]);
      if (i + 1 == KEYS || model[i + 1] != model[i]) {
        spans.add(new RangeMax.Span<>(new KeyRange(key(start), key(i + 1)), model[i]));
        start = i + 1;
      }
    }
    assertThat(ranges.spans()).as(where).isEqualTo(spans);
    assertThat(ranges.min()).as(where).isEqualTo(Arrays.stream(model).min().orElseThrow());
  }
}
