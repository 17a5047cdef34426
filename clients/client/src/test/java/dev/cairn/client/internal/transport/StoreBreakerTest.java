package dev.cairn.client.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StoreBreakerTest {
  private final ManualClock clock = new ManualClock(-7, 0);
  private final List<BreakerState> transitions = new ArrayList<>();
  private final StoreBreaker breaker =
      new StoreBreaker(CircuitBreakerPolicy.DEFAULT, clock, transitions::add);

  private void fail(int times) {
    for (int i = 0; i < times; i++) {
      breaker.onFailure(breaker.tryAcquire());
    }
  }

  private void advance(long millis) {
    clock.advanceMonotonic(Duration.ofMillis(millis));
  }

  private long probe() {
    fail(4);
    advance(5_001);
    return breaker.tryAcquire();
  }

  @Test
  void opensAfterMoreThanThreeConsecutiveFailures() {
    fail(3);
    breaker.onSuccess(breaker.tryAcquire());
    fail(3);
    assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    fail(1);
    assertThat(breaker.tryAcquire()).isEqualTo(StoreBreaker.REFUSED);
  }

  @Test
  void isHalfOpenAfterFiveSecondsOfMonotonicTime() {
    fail(4);
    advance(4_999);
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    advance(2);
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
  }

  @Test
  void theOpenStateEndsEarlyOnlyOnceUntilItHasClosed() {
    fail(4);
    breaker.endOpenStateEarly();
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
    fail(1);
    breaker.endOpenStateEarly();
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);

    advance(5_001);
    breaker.onSuccess(breaker.tryAcquire());
    fail(4);
    breaker.endOpenStateEarly();
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
  }

  @Test
  void admitsExactlyOneProbeHoweverOftenItIsInspected() {
    fail(4);
    advance(5_001);
    var permits =
        IntStream.range(0, 1_000)
            .parallel()
            .mapToLong(_ -> {
              breaker.admits();
              return breaker.tryAcquire();
            });
    assertThat(permits.filter(permit -> permit != StoreBreaker.REFUSED).count()).isEqualTo(1);
  }

  @Test
  void successfulProbeClosesItAndForgetsTheFailures() {
    breaker.onSuccess(probe());
    fail(3);
    assertThat(transitions)
        .containsExactly(BreakerState.OPEN, BreakerState.HALF_OPEN, BreakerState.CLOSED);
  }

  @Test
  void failedProbeOpensItForAnotherFiveSeconds() {
    breaker.onFailure(probe());
    advance(4_999);
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void releasedProbeAdmitsAnother() {
    breaker.release(probe());
    assertThat(breaker.tryAcquire()).isNotEqualTo(StoreBreaker.REFUSED);
    assertThat(breaker.tryAcquire()).isEqualTo(StoreBreaker.REFUSED);
  }

  @Test
  void lateResultsOfOlderRequestsAreIgnored() {
    var old = List.of(breaker.tryAcquire(), breaker.tryAcquire(), breaker.tryAcquire());
    probe();
    breaker.onSuccess(old.get(0));
    breaker.onFailure(old.get(1));
    breaker.release(old.get(2));
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
    assertThat(breaker.admits()).isFalse();
  }

  @Test
  void disabledBreakerNeverOpens() {
    var disabled = new StoreBreaker(CircuitBreakerPolicy.DISABLED, clock, transitions::add);
    IntStream.range(0, 10).forEach(_ -> disabled.onFailure(disabled.tryAcquire()));
    assertThat(disabled.admits()).isTrue();
  }
}
