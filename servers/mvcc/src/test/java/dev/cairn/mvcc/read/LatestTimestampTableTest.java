package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LatestTimestampTableTest {
  private static final long NOW = Timestamps.ofMillis(1_800_000_000_000L);

  private static Key key(int number) {
    return Key.of("key %06d".formatted(number).getBytes(StandardCharsets.UTF_8));
  }

  /// Counts the keys from `from` to `to` for which the table returns exactly now plus the key's
  /// number.
  private static int exact(LatestTimestampTable table, int from, int to) {
    int exact = 0;
    for (int i = from; i < to; i++) {
      exact += table.upperBound(key(i)) == NOW + i ? 1 : 0;
    }
    return exact;
  }

  /// Holds for any order and any number of keys.
  @Test
  void resultIsAlwaysAnUpperBound() {
    var random = new Random(7);
    var table = new LatestTimestampTable(1 << 10, NOW);
    var latest = new HashMap<Integer, Long>();
    for (int i = 0; i < 20_000; i++) {
      int number = random.nextInt(500);
      long timestamp = NOW + i + random.nextInt(1_000);
      table.add(key(number), timestamp);
      latest.merge(number, timestamp, Math::max);
      int other = random.nextInt(500);
      assertThat(table.upperBound(key(other)))
          .isGreaterThanOrEqualTo(latest.getOrDefault(other, 0L));
    }
  }

  @Test
  void nearlyAllResultsAreExactBelowCapacity() {
    var table = new LatestTimestampTable(1 << 16, NOW);
    for (int i = 0; i < 4_000; i++) {
      table.add(key(i), NOW - 1);
      table.add(key(i), NOW + i);
    }
    assertThat(exact(table, 0, 4_000)).isGreaterThan(3_800);
  }

  @Test
  void oldestEntriesAreEvictedFirst() {
    var table = new LatestTimestampTable(1 << 10, NOW);
    for (int i = 0; i < 10_000; i++) {
      table.add(key(i), NOW + i);
    }
    assertThat(exact(table, 0, 9_000)).isZero();
    assertThat(exact(table, 9_960, 10_000)).isGreaterThan(30);
  }

  @Test
  void outOfRangeTimestampsStillGetAnUpperBound() {
    var table = new LatestTimestampTable(1 << 10, NOW);
    assertThat(table.upperBound(key(1))).isZero();
    table.add(key(1), 5);
    assertThat(table.upperBound(key(1))).isBetween(5L, NOW);
    table.add(key(1), Timestamps.MAX);
    assertThat(table.upperBound(key(1))).isEqualTo(Timestamps.MAX);
    var early = new LatestTimestampTable(1 << 10, 20);
    early.add(key(1), 20);
    assertThat(early.upperBound(key(1))).isEqualTo(20);
  }
}
