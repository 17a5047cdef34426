package dev.cairn.pd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StoreLimitTest {
  private static final long MIB = 1 << 20;

  @Test
  void fifteenPerMinuteAllowsOneLargeReplicaThenOneEveryFourSeconds() {
    assertThat(movedInAMinute(15, 96 * MIB)).isEqualTo(16);
  }

  @Test
  void smallReplicasCostAFifth() {
    assertThat(movedInAMinute(15, 10 * MIB)).isEqualTo(80);
  }

  @Test
  void emptyReplicasAreFree() {
    assertThat(StoreLimit.cost(MIB)).isZero();
  }

  @Test
  void aHighRateAllowsABurst() {
    var limit = new StoreLimit(600);
    for (int i = 0; i < 10; i++) {
      assertThat(limit.allows(StoreLimit.LARGE_COST, 0)).isTrue();
      limit.take(StoreLimit.LARGE_COST, 0);
    }
    assertThat(limit.allows(StoreLimit.LARGE_COST, 0)).isFalse();
  }

  @Test
  void aLoweredLimitAppliesImmediately() {
    var limit = new StoreLimit(600);
    limit.setRate(15, 0);
    limit.take(StoreLimit.LARGE_COST, 0);
    assertThat(limit.allows(StoreLimit.SMALL_COST, 0)).isFalse();
  }

  @Test
  void aRateOfAHundredMillionIsUnlimited() {
    var limit = new StoreLimit(1e8);
    limit.take(Long.MAX_VALUE, 0);
    assertThat(limit.allows(StoreLimit.LARGE_COST, 0)).isTrue();
  }

  private static int movedInAMinute(double perMinute, long bytes) {
    var limit = new StoreLimit(perMinute);
    long cost = StoreLimit.cost(bytes);
    int moved = 0;
    for (long second = 0; second <= 60; second++) {
      long now = Duration.ofSeconds(second).toNanos();
      while (limit.allows(cost, now)) {
        limit.take(cost, now);
        moved++;
      }
    }
    return moved;
  }
}
