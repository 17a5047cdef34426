package dev.cairn.benchmarks.harness;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/// Threads that each repeat a blocking call, and record its latency.
public final class Load implements AutoCloseable {
  public static final int KEYS = 100_000;

  private final Recorder latencies = new Recorder(3);
  private final AtomicLong errors = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;
  private long sinceNanos = System.nanoTime();

  /// Each call gets a random one of `keys`.
  public Load(int callers, List<byte[]> keys, Consumer<byte[]> call) {
    for (int i = 0; i < callers; i++) {
      threads.add(Thread.ofPlatform().start(() -> repeat(keys, call)));
    }
  }

  public static List<byte[]> keys() {
    return IntStream.range(0, KEYS)
        .mapToObj(i -> "%06d".formatted(i).getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  /// Makes a get that found nothing count as an error.
  public static void expectValue(Optional<?> value) {
    if (value.isEmpty()) {
      throw new IllegalStateException("a loaded key is missing");
    }
  }

  private void repeat(List<byte[]> keys, Consumer<byte[]> call) {
    while (!stopping) {
      var key = keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
      long start = System.nanoTime();
      try {
        call.accept(key);
      } catch (RuntimeException _) {
        errors.incrementAndGet();
      }
      latencies.recordValue(System.nanoTime() - start);
    }
  }

  /// Describes the calls that have ended since the last report.
  public String report() {
    var histogram = latencies.getIntervalHistogram();
    double seconds = (System.nanoTime() - sinceNanos) / 1e9;
    sinceNanos = System.nanoTime();
    return "%,8.0f/s  p50 %6.2f ms  p99 %6.2f ms  max %7.1f ms  %d errors"
        .formatted(
            histogram.getTotalCount() / seconds,
            histogram.getValueAtPercentile(50) / 1e6,
            histogram.getValueAtPercentile(99) / 1e6,
            histogram.getMaxValue() / 1e6,
            errors.getAndSet(0));
  }

  @Override
  public void close() {
    stopping = true;
    try {
      for (var thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
