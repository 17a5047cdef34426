package dev.cairn.client.internal.raw;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CallerLagTest {
  private static final long MILLI = 1_000_000;

  private final CallerLag lag = new CallerLag(Duration.ofSeconds(1));
  private final RawCall call = new RawCall("put", null, null, null);

  private long refusedOf(int calls, long atMillis) {
    return IntStream.range(0, calls).filter(_ -> lag.shouldRefuse(atMillis * MILLI)).count();
  }

  @Test
  void callsAreRefusedWhileAFinishedCallerWaitsForACore() {
    lag.onResult(call, 0);
    assertThat(refusedOf(1_000, 150)).isZero();
    assertThat(refusedOf(10, 250)).isEqualTo(10);
    lag.onResumed(call, 300 * MILLI);
    assertThat(refusedOf(1_000, 300)).isZero();
  }

  @Test
  void refusalsSlowDownWhileTheyDoNotEndTheLag() {
    lag.onResult(call, 0);
    var _ = lag.refusalDelayNanos(0);
    assertThat(lag.refusalDelayNanos(150 * MILLI)).isZero();
    assertThat(lag.refusalDelayNanos(300 * MILLI)).isEqualTo(300 * MILLI);
    assertThat(lag.refusalDelayNanos(5_000 * MILLI)).isEqualTo(1_000 * MILLI);
    lag.onResumed(call, 5_000 * MILLI);
    assertThat(lag.refusalDelayNanos(5_000 * MILLI)).isZero();
  }

  @Test
  void onlyAThreadThatRetriesWaitsForItsRefusal() throws ExecutionException, InterruptedException {
    lag.onResult(call, 0);
    long now = 300 * MILLI;
    var delays =
        new FutureTask<>(() -> List.of(lag.refusalDelayNanos(now), lag.refusalDelayNanos(now)));
    Thread.startVirtualThread(delays);
    assertThat(delays.get()).containsExactly(0L, now);
  }

  @Test
  void theCallsOfOtherClientsShowThatTheProcessIsBusy() {
    var other = new CallerLag(Duration.ofSeconds(1));
    lag.onResult(call, 0);
    assertThat(IntStream.range(0, 1_000)).noneMatch(_ -> other.shouldRefuse(100 * MILLI));
    assertThat(refusedOf(1, 250)).isOne();
  }

  @Test
  void aPauseOfTheProcessRefusesNothing() {
    lag.onResult(call, 0);
    assertThat(refusedOf(CallerLag.OVERTAKING_CALLS_MIN, 5_000)).isZero();
  }
}
