package dev.cairn.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ClosedLoopDriverTest {
  /// An in-memory target on one thread that fails every `failEvery`-th operation.
  private static final class MapTarget implements BenchmarkTarget {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, byte[]> pairs = new HashMap<>();
    private final int failEvery;
    private final AtomicInteger operations = new AtomicInteger();

    MapTarget(int failEvery) {
      this.failEvery = failEvery;
    }

    @Override
    public void open() {}

    @Override
    public void put(int caller, byte[] key, byte[] value, Callback done) {
      run(
          done,
          () -> {
            pairs.put(text(key), value);
            done.onComplete(null);
          });
    }

    @Override
    public void get(int caller, byte[] key, Callback done) {
      run(done, () -> done.onComplete(pairs.containsKey(text(key)) ? null : "key not found"));
    }

    private void run(Callback done, Runnable work) {
      thread.execute(() -> {
        if (operations.incrementAndGet() % failEvery == 0) {
          done.onComplete("not_leader");
        } else {
          work.run();
        }
      });
    }

    private static String text(byte[] key) {
      return new String(key, StandardCharsets.US_ASCII);
    }

    @Override
    public void schedule(long millis, Runnable task) {
      var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      thread.shutdown();
    }
  }

  @Test
  void everyKeyIsLoadedAlsoWhenCallsFail() throws InterruptedException {
    try (var target = new MapTarget(10)) {
      var puts = new LatencyRecorder();
      var callers =
          new ClosedLoopDriver(
              target, new RawWorkloadSpec(1000, 16, 4, 0), puts, new LatencyRecorder(), 1);
      callers.load(7, Duration.ofMinutes(1));
      assertThat(target.pairs).hasSize(1000).containsKeys("bench-k/00000000", "bench-k/00000999");
      assertThat(puts.failures()).containsOnlyKeys("not_leader");
    }
  }

  @Test
  void callersMixPutsAndGetsUntilTheyAreStopped() throws InterruptedException {
    try (var target = new MapTarget(1_000_000_000)) {
      var puts = new LatencyRecorder();
      var gets = new LatencyRecorder();
      var callers =
          new ClosedLoopDriver(target, new RawWorkloadSpec(100, 16, 4, 50), puts, gets, 1);
      callers.load(3, Duration.ofMinutes(1));
      var left = callers.start(5, 1);
      while (target.operations.get() < 10_000) {
        Thread.onSpinWait();
      }
      callers.stop();
      left.await();
      puts.takeInterval();
      gets.takeInterval();
      long put = puts.total().getTotalCount();
      long get = gets.total().getTotalCount();
      assertThat(put + get).isGreaterThan(9_000);
      assertThat((double) get / (put + get)).isBetween(0.4, 0.6);
      assertThat(gets.failureCount()).isZero();
    }
  }

  @Test
  void theRecorderSumsIntervalsAndDiscardsTheWarmUp() {
    var tally = new LatencyRecorder();
    tally.success(5_000_000);
    tally.failure("gRPC UNAVAILABLE");
    assertThat(tally.takeInterval().getTotalCount()).isEqualTo(1);
    tally.reset();
    for (int i = 1; i <= 1000; i++) {
      tally.success(i * 1000L);
    }
    tally.takeInterval();
    tally.success(90_000_000_000L);
    tally.takeInterval();
    assertThat(tally.failureCount()).isZero();
    assertThat(tally.total().getTotalCount()).isEqualTo(1001);
    assertThat(tally.total().getValueAtPercentile(50)).isBetween(499L, 503L);
    assertThat(tally.total().getMaxValue()).isGreaterThan(59_000_000L);
  }

  @Test
  void theReportHasRatesLatenciesAndFailures() {
    var puts = new LatencyRecorder();
    for (int i = 0; i < 400; i++) {
      puts.success(2_000_000);
    }
    puts.failure("server_is_busy");
    puts.takeInterval();
    var workload = new RawWorkloadSpec(10, 16, 256, 0);
    var report =
        new RawBenchmarkReport(
            "cairn, unary",
            workload,
            new AppliedLoad.ClosedLoop(64),
            6,
            new MeasuredPeriod(7, 2.0, List.of(150L, 250L)),
            puts,
            new LatencyRecorder());
    assertThat(String.join("\n", report.lines()))
        .contains("64 callers")
        .containsPattern("put +400 +200 ")
        .contains("1 × server_is_busy")
        .doesNotContain("\nget");
    JsonNode json = report.json();
    assertThat(json.path("put").path("per_second").asDouble()).isEqualTo(200);
    assertThat(json.path("put").path("errors").path("server_is_busy").asInt()).isEqualTo(1);
    assertThat(json.path("callers").asInt()).isEqualTo(64);
    assertThat(json.path("each_second")).hasToString("[150,250]");
  }

  @Test
  void theValuesOfOneEngineBlockRarelyRepeat() {
    var random = new SplittableRandom(1);
    var values = new RawWorkloadSpec(10, 16, 256, 0).values(random);
    var block =
        random
            .ints(256, 0, values.length)
            .mapToObj(i -> ByteBuffer.wrap(values[i]))
            .collect(Collectors.toSet());
    assertThat(block.size()).isGreaterThan(245);
  }

  @Test
  void aKeySizeThatIsTooShortIsRefused() {
    assertThatThrownBy(() -> new RawWorkloadSpec(100_000, 4, 1, 0))
        .hasMessageContaining("--key-size 4 is too short for 100000 keys");
    assertThat(
            new String(new RawWorkloadSpec(100_000, 16, 1, 0).key(42), StandardCharsets.US_ASCII))
        .isEqualTo("bench-k/00000042");
  }
}
