package dev.cairn.tools.bench;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Records the latencies and failures of one kind of operation. Only recording is thread-safe.
///
/// Histograms have three significant digits and range from a microsecond to a minute.
public final class LatencyRecorder {
  private static final long MAX_MICROS = 60_000_000;
  private static final int DIGITS = 3;

  private final Recorder recorder = new Recorder(MAX_MICROS, DIGITS);
  private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();
  private final Histogram total = new Histogram(MAX_MICROS, DIGITS);
  private Histogram interval = recorder.getIntervalHistogram();

  void success(long nanos) {
    recorder.recordValue(Math.min(nanos / 1000, MAX_MICROS));
  }

  void failure(String kind) {
    failures(kind, 1);
  }

  void failures(String kind, long count) {
    if (count > 0) {
      failures.computeIfAbsent(kind, _ -> new LongAdder()).add(count);
    }
  }

  /// Returns the latencies since the last call and adds them to the total.
  public Histogram takeInterval() {
    interval = recorder.getIntervalHistogram(interval);
    total.add(interval);
    return interval;
  }

  /// The sum of all intervals from [#takeInterval].
  public Histogram total() {
    return total;
  }

  Map<String, Long> failures() {
    var counts = new TreeMap<String, Long>();
    failures.forEach((kind, count) -> counts.put(kind, count.sum()));
    return counts;
  }

  public long failureCount() {
    return failures().values().stream().mapToLong(Long::longValue).sum();
  }

  /// Discards all measurements, as after a warm-up.
  public void reset() {
    recorder.reset();
    total.reset();
    failures.clear();
  }
}
