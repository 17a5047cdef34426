package dev.cairn.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OpenLoopDriverTest {
  private final ManualTarget target = new ManualTarget();
  private final LatencyRecorder puts = new LatencyRecorder();
  private final LatencyRecorder gets = new LatencyRecorder();

  /// A target with its own clock, which runs tasks and responds only when the test says so.
  private static final class ManualTarget implements BenchmarkTarget {
    final Queue<Callback> unanswered = new ArrayDeque<>();
    private Runnable scheduled = () -> {};
    private long delayMillis;
    private long nanos;

    /// Advances the clock, then runs the driver until it waits.
    void advanceMillis(long millis) {
      nanos += millis * 1_000_000;
      do {
        scheduled.run();
      } while (delayMillis == 0);
    }

    void respond(int count, @Nullable String error) {
      for (int i = 0; i < count; i++) {
        unanswered.remove().onComplete(error);
      }
    }

    @Override
    public void open() {}

    @Override
    public void put(int caller, byte[] key, byte[] value, Callback done) {
      unanswered.add(done);
    }

    @Override
    public void get(int caller, byte[] key, Callback done) {
      unanswered.add(done);
    }

    @Override
    public void schedule(long millis, Runnable task) {
      delayMillis = millis;
      scheduled = task;
    }

    @Override
    public void close() {}
  }

  private OpenLoopDriver start(int perSecond, int timeoutMillis, int getPercent) {
    var pace = new OpenLoopDriver.Pace(perSecond, Duration.ofMillis(timeoutMillis));
    var workload = new RawWorkloadSpec(100, 16, 4, getPercent);
    var driver = new OpenLoopDriver(target, workload, puts, gets, pace, () -> target.nanos);
    driver.start();
    return driver;
  }

  @Test
  void requestsAreSentAtTheRateWithoutAnyResponse() {
    var driver = start(100_000, 1000, 0);
    target.advanceMillis(50);
    assertThat(target.unanswered).hasSize(5001);
    assertThat(driver.sent()).isEqualTo(5001);
  }

  @Test
  void latencyCountsFromWhenARequestWasDue() {
    start(1000, 1000, 0);
    target.advanceMillis(80);
    target.respond(81, null);
    var latency = puts.takeInterval();
    assertThat(latency.getTotalCount()).isEqualTo(81);
    assertThat(latency.getValueAtPercentile(50)).isBetween(39_900L, 40_100L);
    assertThat(latency.getMaxValue()).isBetween(79_900L, 80_100L);
  }

  @Test
  void errorsAndLateResponsesAreFailuresAndAreNotRetried() {
    start(1, 100, 100);
    target.advanceMillis(0);
    target.advanceMillis(101);
    target.respond(1, null);
    target.advanceMillis(899);
    target.respond(1, "server_is_busy");
    target.advanceMillis(500);
    assertThat(target.unanswered).isEmpty();
    assertThat(gets.takeInterval().getTotalCount()).isZero();
    assertThat(gets.failures())
        .containsOnly(entry(OpenLoopDriver.TIMEOUT, 1L), entry("server_is_busy", 1L));
  }

  @Test
  void aDriverThatIsFarBehindReportsWhatItSkips() {
    var driver = start(1000, 1000, 0);
    target.advanceMillis(500);
    assertThat(driver.sent()).isEqualTo(101);
    assertThat(puts.failures()).containsOnly(entry(OpenLoopDriver.NOT_SENT, 400L));
  }

  @Test
  void theRequestsInFlightAreBounded() {
    start(1_000_000, 10_000, 0);
    target.advanceMillis(300);
    assertThat(target.unanswered).hasSize(OpenLoopDriver.IN_FLIGHT_MAX);
    assertThat(puts.failureCount()).isEqualTo(300_001 - OpenLoopDriver.IN_FLIGHT_MAX);
  }

  @Test
  void exactlyTheRequestsAfterTheWarmUpAreCounted() throws InterruptedException {
    var driver = start(1000, 100, 0);
    target.advanceMillis(9);
    driver.reset();
    target.advanceMillis(5);
    target.respond(13, null);
    driver.finish();
    target.respond(2, null);
    target.advanceMillis(5);
    assertThat(driver.sent()).isEqualTo(5);
    assertThat(puts.takeInterval().getTotalCount()).isEqualTo(3);
    assertThat(puts.failures()).containsOnly(entry(OpenLoopDriver.TIMEOUT, 2L));
    assertThat(gets.failures()).isEmpty();
  }

  @Test
  void aRateOfZeroIsRefused() {
    assertThatThrownBy(() -> new OpenLoopDriver.Pace(0, Duration.ofSeconds(1)))
        .hasMessageContaining("--rate");
  }
}
