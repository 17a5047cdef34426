package dev.cairn.dashboard.history;

import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import kvproto.cairnpb.StoreActivity;
import org.jspecify.annotations.Nullable;

/// One store's rates over the last hour. Unlike the [History], it is not copied to other members.
/// Thread-safe.
public final class StoreSeries {
  public static final Duration RETENTION = Duration.ofHours(1);

  /// Reports that follow more closely are left to the next one, which limits the memory.
  private static final long INTERVAL_MILLIS_MIN = 2_000;

  /// Rates are per second, latencies in milliseconds, CPU in cores and the heap in bytes.
  public enum Measure {
    READS,
    WRITES,
    READ_P99,
    WRITE_P99,
    ERRORS,
    ROUTING,
    CONTENTION,
    SLOW,
    SHED,
    CPU,
    HEAP
  }

  private record Report(long time, RequestTotals totals, StoreActivity activity) {}

  private record Sample(TimeSpan span, Map<Measure, Double> values) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private @Nullable Report last;

  /// Records a heartbeat that arrived at `time`. A restart leaves a gap.
  public synchronized void record(long time, RequestTotals totals, StoreActivity activity) {
    var before = last;
    if (before != null && Math.abs(time - before.time) < INTERVAL_MILLIS_MIN) {
      return;
    }
    var report = new Report(time, totals, activity);
    last = report;
    samples.removeIf(
        sample -> sample.span.to() < time - RETENTION.toMillis() || sample.span.to() > time);
    if (before != null && before.time < time) {
      addSample(before, report);
    }
  }

  private void addSample(Report before, Report after) {
    var amounts = SeriesRecorder.difference(before.totals, after.totals);
    double seconds = (after.totals.uptimeMillis() - before.totals.uptimeMillis()) / 1e3;
    if (amounts == null || seconds <= 0) {
      return;
    }
    var reads = Series.requests(amounts, SeriesStep.READS, 0, seconds);
    var writes = Series.requests(amounts, SeriesStep.WRITES, 0, seconds);
    ToDoubleFunction<ToLongFunction<StoreActivity>> rate =
        total ->
            Math.max(0, total.applyAsLong(after.activity) - total.applyAsLong(before.activity))
                / seconds;
    var values = new EnumMap<Measure, Double>(Measure.class);
    for (var measure : Measure.values()) {
      values.put(
          measure,
          switch (measure) {
            case READS -> reads.perSecond();
            case WRITES -> writes.perSecond();
            case READ_P99 -> reads.p99Millis();
            case WRITE_P99 -> writes.p99Millis();
            case ERRORS -> rate.applyAsDouble(StoreActivity::getErrors);
            case ROUTING -> rate.applyAsDouble(StoreActivity::getRouting);
            case CONTENTION -> rate.applyAsDouble(StoreActivity::getContention);
            case SLOW -> rate.applyAsDouble(StoreActivity::getSlow);
            case SHED -> rate.applyAsDouble(activity -> activity.getShed().getTotal());
            case CPU -> rate.applyAsDouble(StoreActivity::getCpuNanos) / 1e9;
            case HEAP -> (double) after.activity.getHeapBytes();
          });
    }
    samples.add(new Sample(new TimeSpan(before.time, after.time), values));
  }

  /// The mean in each of `count` steps from `first` on, weighted by time; NaN without a report.
  public synchronized List<Double> means(Measure measure, long first, long stepMillis, int count) {
    var sums = new double[count];
    var millis = new double[count];
    for (var sample : samples) {
      double value = sample.values.getOrDefault(measure, Double.NaN);
      if (Double.isNaN(value)) {
        continue;
      }
      var span = sample.span;
      for (int i = Math.clamp((span.from() - first) / stepMillis, 0, count);
          i < count && first + i * stepMillis < span.to();
          i++) {
        long start = first + i * stepMillis;
        double overlap = span.shareIn(start, start + stepMillis) * (span.to() - span.from());
        sums[i] += value * overlap;
        millis[i] += overlap;
      }
    }
    return IntStream.range(0, count).mapToObj(i -> sums[i] / millis[i]).toList();
  }
}
