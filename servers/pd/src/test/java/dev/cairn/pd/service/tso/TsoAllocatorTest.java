package dev.cairn.pd.service.tso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TsoAllocatorTest {
  private static final Duration WINDOW = Duration.ofSeconds(3);
  private static final Duration DAY = Duration.ofDays(1);

  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private boolean leads = true;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  @Tag("full")
  void timestampsIncreaseAcrossRestartsClockJumpsBurstsAndFailedWrites(long seed) {
    var random = new Random(seed);
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    long last = 0;
    for (int i = 0; i < 100_000; i++) {
      switch (random.nextInt(200)) {
        case 0 -> oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
        case 1 -> clock.shiftWallClock(Duration.ofMillis(random.nextInt(7_200_000) - 3_600_000));
        case 2 -> meta.breakDisk(random.nextBoolean());
        case 3 -> clock.advance(Duration.ofMillis(random.nextInt(5_000)));
        case 4 -> {
          long wanted = last + random.nextInt(1 << 30);
          try {
            if (oracle.resetTimestamp(wanted, random.nextBoolean()).isEmpty()) {
              last = Math.max(last, wanted);
            }
          } catch (CairnException e) {
            assertThat(e).hasMessageContaining("no room");
          }
        }
        default -> {
          int count = random.nextInt(10) == 0 ? 1 << random.nextInt(19) : 1 + random.nextInt(64);
          try {
            var got = oracle.next(count);
            long first = got - count + 1;
            assertThat(first).as("step %d, seed %d", i, seed).isGreaterThan(last);
            assertThat(Timestamps.logical(got))
                .isBetween(count - 1L, Timestamps.LOGICAL_LIMIT - 1L);
            assertThat(Timestamps.physicalMillis(got))
                .isLessThan(MetaNumberCodec.read(meta, MetaKeys.TSO_BOUND, 0));
            last = got;
          } catch (CairnException e) {
            assertThat(e).hasMessageContaining("no room");
          }
          clock.advance(Duration.ofNanos(random.nextInt(2_000_000)));
        }
      }
    }
  }

  @Test
  void theFirstTimestampUsesTheWallClock() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    assertThat(oracle.next(1)).isEqualTo(Timestamps.of(clock.wallMillis(), 0));
    assertThat(oracle.next(10)).isEqualTo(Timestamps.of(clock.wallMillis(), 10));
  }

  @Test
  void aLogicalOverflowAdvancesThePhysicalTime() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    long now = clock.wallMillis();
    oracle.next(1 << 18);
    assertThat(oracle.next(1)).isEqualTo(Timestamps.of(now + 1, 0));
    // A batch never spans two milliseconds.
    assertThat(oracle.next(1 << 18)).isEqualTo(Timestamps.of(now + 2, (1 << 18) - 1));
  }

  @Test
  void savesAndChecksWithASlowWallClockAreCounted() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    oracle.updateBoundIfNeeded();
    clock.advance(WINDOW);
    oracle.updateBoundIfNeeded();
    assertThat(oracle.boundsSaved()).isEqualTo(2);

    // The successor starts at the bound, ahead of a wall clock that is correct.
    var successor = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    successor.updateBoundIfNeeded();
    assertThat(successor.slowClockChecks()).isZero();

    clock.advanceMonotonic(Duration.ofSeconds(1));
    successor.updateBoundIfNeeded();
    assertThat(successor.slowClockChecks()).isEqualTo(1);
  }

  @Test
  void aWindowCostsOneWrite() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    for (int i = 0; i < 3_000; i++) {
      oracle.next(100);
      clock.advance(Duration.ofMillis(1));
    }
    assertThat(meta.writes()).isLessThanOrEqualTo(2);
  }

  @Test
  void anInvalidCountIsRejected() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    assertThatThrownBy(() -> oracle.next(0)).hasMessage("tso count should be positive");
    assertThatThrownBy(() -> oracle.next((1 << 18) + 1)).hasMessageContaining("exceeds");
  }

  @Test
  void aPossiblyDeposedLeaderAllocatesNothing() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    var before = oracle.next(1);
    leads = false;
    assertThatThrownBy(() -> oracle.next(1)).hasMessageContaining("not leader");
    leads = true;
    assertThat(oracle.next(1)).isGreaterThan(before);
  }

  @Test
  void timestampsAfterAResetAreGreaterThanTheResetValue() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    long restored = Timestamps.of(clock.wallMillis() + 3_600_000, 7);
    assertThat(oracle.resetTimestamp(restored, false)).isEmpty();
    var successor = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    assertThat(successor.next(1)).isGreaterThan(restored);
    assertThat(oracle.next(1)).isGreaterThan(restored);
    assertThat(oracle.resetTimestamp(restored, false))
        .get()
        .asString()
        .contains("has already passed");
    assertThat(oracle.resetTimestamp(restored, true)).isEmpty();
  }

  @Test
  void aResetOverADayAheadNeedsForceAndCannotExhaustTimestamps() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    var before = oracle.next(1);
    long farAhead = Timestamps.of(clock.wallMillis() + 48 * 3_600_000, 0);
    assertThat(oracle.resetTimestamp(farAhead, false)).get().asString().contains("48 hours ahead");
    assertThat(oracle.resetTimestamp(-1, true)).get().asString().contains("no timestamps are left");
    assertThat(Timestamps.physicalMillis(oracle.next(1)))
        .isEqualTo(Timestamps.physicalMillis(before));
    assertThat(oracle.resetTimestamp(farAhead, true)).isEmpty();
    assertThat(oracle.next(1)).isGreaterThan(farAhead);
  }

  @Test
  void allocationNeverBlocksWhileTheBoundIsKeptAhead() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    oracle.updateBoundIfNeeded();
    for (int i = 0; i < 100; i++) {
      clock.advance(Duration.ofMillis(500));
      assertThat(oracle.tryNext(1)).isPresent();
      oracle.updateBoundIfNeeded();
    }
    assertThat(meta.writes()).isLessThan(40);
  }

  @Test
  void aClockBeyondThePhysicalLimitIsRejectedWithoutDamage() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    var before = oracle.next(1);
    clock.shiftWallClock(Duration.ofMillis(1L << 46));
    assertThatThrownBy(() -> oracle.next(1)).hasMessageContaining("exhausted");
    clock.shiftWallClock(Duration.ofMillis(-(1L << 46)));
    assertThat(oracle.next(1)).isEqualTo(before + 1);
  }

  private TsoAllocator newLeader() {
    var oracle = new TsoAllocator(meta, clock, WINDOW, () -> leads);
    oracle.updateBoundIfNeeded();
    return oracle;
  }

  /// Lets time pass, and returns how far the physical part advanced.
  private long run(TsoAllocator oracle, Duration time) {
    long start = Timestamps.physicalMillis(oracle.next(1));
    for (long passed = 0; passed < time.toMillis(); passed += 500) {
      clock.advance(Duration.ofMillis(500));
      oracle.updateBoundIfNeeded();
      assertThat(oracle.tryNext(1)).isPresent();
    }
    return Timestamps.physicalMillis(oracle.next(1)) - start;
  }

  @Test
  void timestampsAdvanceWithElapsedTimeAfterTheClockIsSetBack() {
    var oracle = newLeader();
    clock.shiftWallClock(DAY.negated());
    assertThat(oracle.clock().skew()).isEqualTo(DAY);
    assertThat(run(oracle, Duration.ofSeconds(100))).isEqualTo(95_000);
    assertThat(oracle.clock().skew()).isEqualTo(DAY.minusSeconds(5));
  }

  @Test
  void aNewLeaderWithASlowerClockContinuesTheTime() {
    long last = Timestamps.physicalMillis(newLeader().next(1));
    clock.shiftWallClock(DAY.negated());
    var oracle = newLeader();
    assertThat(run(oracle, Duration.ofSeconds(100))).isEqualTo(95_000 - WINDOW.toMillis());
    assertThat(Timestamps.physicalMillis(oracle.next(1))).isEqualTo(last + 95_000);
  }

  @Test
  void timestampsAdvanceAfterAResetIntoTheFuture() {
    var oracle = newLeader();
    long ahead = Timestamps.of(clock.wallMillis() + 3_600_000, 0);
    assertThat(oracle.resetTimestamp(ahead, false)).isEmpty();
    assertThat(run(oracle, Duration.ofSeconds(100))).isEqualTo(95_000);
  }

  @Test
  void theSkewShrinksUntilTimestampsFollowTheWallClockAgain() {
    var oracle = newLeader();
    clock.shiftWallClock(Duration.ofMinutes(-1));
    run(oracle, Duration.ofMinutes(21));
    assertThat(oracle.clock().skew()).isZero();
    assertThat(Timestamps.physicalMillis(oracle.next(1))).isEqualTo(clock.wallMillis());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 86_400_000})
  void frequentLeaderChangesDoNotAddToTheSkew(long setBackMillis) {
    newLeader().next(1);
    clock.shiftWallClock(Duration.ofMillis(-setBackMillis));
    for (int i = 0; i < 1_000; i++) {
      long physical = Timestamps.physicalMillis(newLeader().next(1));
      assertThat(physical - clock.wallMillis()).isLessThan(setBackMillis + WINDOW.toMillis() + 100);
      clock.advance(Duration.ofMillis(100));
    }
  }

  @Test
  void timeAdvancesUnderFrequentLeaderChangesWhileTheClockIsBehind() {
    long first = Timestamps.physicalMillis(newLeader().next(1));
    clock.shiftWallClock(DAY.negated());
    for (int i = 0; i < 100; i++) {
      run(newLeader(), Duration.ofSeconds(1));
    }
    assertThat(Timestamps.physicalMillis(newLeader().next(1)) - first).isBetween(90_000L, 100_000L);
  }
}
