package dev.cairn.pd.service.tso;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TsoThrottleTest {
  private static final Duration WINDOW = Duration.ofSeconds(3);
  private static final int COUNT_MAX = 1 << 18;

  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private TsoAllocator oracle = newLeader();

  private TsoAllocator newLeader() {
    return new TsoAllocator(meta, clock, WINDOW, () -> true);
  }

  /// Allocates until the caller is delayed, and returns how many requests were served.
  private int takeAll(TsoThrottle caller, int count) {
    int served = 0;
    while (caller.delayMillis(count) == 0) {
      oracle.next(count);
      assertThat(++served).as("requests in one instant").isLessThan(100_000);
    }
    return served;
  }

  private long leadMillis() {
    return Timestamps.physicalMillis(oracle.next(1)) - oracle.clock().wallMillis();
  }

  @ParameterizedTest
  @CsvSource({"262144, 0", "4096, 0", "262144, 86400000"})
  void aHeavyCallerIsPacedAndDelaysNoOther(int count, long setBackMillis) {
    oracle.next(1);
    clock.shiftWallClock(Duration.ofMillis(-setBackMillis));
    var heavy = new TsoThrottle(oracle);
    var ordinary = new TsoThrottle(oracle);
    long taken = 0;
    for (int millis = 0; millis < 2_000; millis += 10) {
      taken += (long) takeAll(heavy, count) * count;
      assertThat(ordinary.delayMillis(10_000)).isZero();
      oracle.next(10_000);
      assertThat(leadMillis()).isLessThan(TsoThrottle.HEAVY_LEAD_MILLIS_MAX + 5);
      clock.advance(Duration.ofMillis(10));
    }
    assertThat(taken).as("most of the timestamps of two seconds").isGreaterThan(1_500L * COUNT_MAX);
  }

  @Test
  void manyLightCallersAreBoundedToo() {
    var callers = Stream.generate(() -> new TsoThrottle(oracle)).limit(2_000).toList();
    for (int millis = 0; millis < 200; millis += 10) {
      callers.forEach(caller -> takeAll(caller, 8_192));
      assertThat(leadMillis()).isLessThanOrEqualTo(TsoThrottle.LEAD_MILLIS_MAX + 1);
      clock.advance(Duration.ofMillis(10));
    }
  }

  @Test
  void aDelayedCallerIsServedAfterItsDelay() {
    var heavy = new TsoThrottle(oracle);
    takeAll(heavy, COUNT_MAX);
    clock.advance(Duration.ofMillis(heavy.delayMillis(COUNT_MAX)));
    assertThat(heavy.delayMillis(COUNT_MAX)).isZero();
  }

  @Test
  void leaderChangesNeitherStopAHeavyCallerNorAddToItsLead() {
    for (int term = 0; term < 50; term++) {
      oracle = newLeader();
      var heavy = new TsoThrottle(oracle);
      for (int step = 0; step < 10; step++) {
        assertThat(takeAll(heavy, COUNT_MAX)).isPositive();
        clock.advance(Duration.ofMillis(100));
      }
      assertThat(Timestamps.physicalMillis(oracle.next(1)) - clock.wallMillis())
          .isLessThan(WINDOW.toMillis());
    }
  }

  @Test
  void aResetIntoTheFutureDelaysNobody() {
    long ahead = Timestamps.of(clock.wallMillis() + 3_600_000, 0);
    assertThat(oracle.resetTimestamp(ahead, false)).isEmpty();
    assertThat(new TsoThrottle(oracle).delayMillis(COUNT_MAX)).isZero();
  }
}
