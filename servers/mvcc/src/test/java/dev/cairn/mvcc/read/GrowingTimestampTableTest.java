package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.util.HashMap;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GrowingTimestampTableTest {
  private static final long NOW = Timestamps.ofMillis(1_800_000_000_000L);
  private static final int BYTES_MAX = 1 << 18;

  private final GrowingTimestampTable table = new GrowingTimestampTable(BYTES_MAX, NOW);

  private static Key key(int number) {
    return Key.of("key %06d".formatted(number));
  }

  private void add(int from, int to) {
    IntStream.range(from, to).forEach(i -> table.add(key(i), NOW + i));
  }

  @Test
  void memoryFollowsTheKeysUpToTheLimit() {
    assertThat(table.bytes()).isZero();
    add(0, 500);
    add(0, 500);
    assertThat(table.bytes()).isEqualTo(BYTES_MAX / 16);
    add(500, 2_000);
    assertThat(table.bytes()).isEqualTo(BYTES_MAX / 4);
    add(2_000, 100_000);
    assertThat(table.bytes()).isEqualTo(BYTES_MAX);
  }

  @Test
  void keysOfEveryTableStayExact() {
    add(0, 15_000);
    long exact =
        IntStream.range(0, 15_000).filter(i -> table.upperBound(key(i)) == NOW + i).count();
    assertThat(exact).isGreaterThan(14_000);
  }

  @Test
  void isBeforeAgreesWithTheUpperBound() {
    add(0, 15_000);
    for (int i = 0; i < 16_000; i++) {
      long bound = table.upperBound(key(i));
      for (long timestamp : new long[] {NOW - 1, NOW + i, NOW + i + 1, NOW + 20_000}) {
        assertThat(table.isBefore(key(i), timestamp)).isEqualTo(bound < timestamp);
      }
    }
  }

  /// Also for a key whose later record has an earlier timestamp, and goes to another table.
  @Test
  void resultIsAlwaysAnUpperBound() {
    var random = new Random(7);
    var latest = new HashMap<Integer, Long>();
    for (int i = 0; i < 100_000; i++) {
      int number = random.nextInt(i + 1);
      long timestamp = NOW + random.nextInt(1_000_000);
      table.add(key(number), timestamp);
      latest.merge(number, timestamp, Math::max);
    }
    latest.forEach((number, timestamp) ->
        assertThat(table.upperBound(key(number))).isGreaterThanOrEqualTo(timestamp));
  }
}
