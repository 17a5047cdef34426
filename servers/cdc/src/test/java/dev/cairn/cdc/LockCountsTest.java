package dev.cairn.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LockCountsTest {
  private final LockCounts counts = new LockCounts();

  @Test
  void aTransactionCountsUntilItsLastLockIsRemoved() {
    counts.complete();
    counts.add(9);
    counts.add(5);
    counts.add(5);
    counts.remove(5);
    assertThat(counts.oldest()).isEqualTo(5);
    counts.remove(5);
    assertThat(counts.oldest()).isEqualTo(9);
    counts.remove(9);
    assertThat(counts.oldest()).isEqualTo(Timestamps.MAX);
  }

  @Test
  void anEarlyRemovalDoesNotCancelTheLockOfAnotherTransaction() {
    LongStream.rangeClosed(1, LockCounts.SPANS_MAX).forEach(counts::add);
    counts.remove(100);
    LongStream.range(1, LockCounts.SPANS_MAX).forEach(counts::remove);
    counts.add(100);
    counts.complete();
    assertThat(counts.oldest()).isEqualTo(LockCounts.SPANS_MAX);
  }

  @Test
  void itAdvancesWhileThereAreAlwaysMoreTransactionsThanCounters() {
    counts.complete();
    for (long startTs = 1; startTs <= 10_000; startTs++) {
      counts.add(startTs);
      if (startTs > 100) {
        counts.remove(startTs - 100);
        assertThat(counts.oldest()).isBetween(startTs - 200, startTs - 99);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void itIsNeverAfterTheOldestLock(long seed) {
    var random = new Random(seed);
    var locks = new ArrayList<>(random.longs(500, 1, 200).boxed().toList());
    for (long startTs : locks.toArray(Long[]::new)) {
      counts.add(startTs);
      if (random.nextBoolean()) {
        counts.remove(locks.remove(random.nextInt(locks.size())));
      }
    }
    counts.complete();
    while (!locks.isEmpty()) {
      assertThat(counts.oldest()).isLessThanOrEqualTo(Collections.min(locks)).isPositive();
      counts.remove(locks.remove(random.nextInt(locks.size())));
    }
    assertThat(counts.oldest()).isEqualTo(Timestamps.MAX);
  }
}
