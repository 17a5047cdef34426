package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.HistoryTable.SERIES;

import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns the stores' request totals into steps. The difference between two reports of a store is
/// spread evenly over the time between them, so a steady load gives a flat line whatever the
/// heartbeat interval. A step enters the history once every reporting store has covered it.
///
/// Thread: the history loop.
final class SeriesRecorder {
  /// Steps wait this long for a silent store, or for twice its last interval if that is longer.
  private static final long WAIT_MIN_MILLIS = Duration.ofSeconds(10).toMillis();

  private static final long WAIT_MAX_MILLIS = Duration.ofMinutes(5).toMillis();

  /// The stores find a new leader within about one heartbeat of each other. A step that began
  /// earlier would lack some of them and look like a drop in throughput.
  private static final long FIRST_REPORTS_MILLIS = Duration.ofSeconds(3).toMillis();

  /// How much slower than PD's clock a store's may run.
  private static final double DRIFT_MAX = 1.01;

  private final History history;
  private final Map<Long, LastReport> stores = new HashMap<>();
  private final NavigableMap<Long, double[]> openSteps = new TreeMap<>();
  private long openFrom;

  /// @param coveredUntil the time up to which the store's requests are recorded
  private record LastReport(RequestTotals totals, long coveredUntil, long overdueAt) {}

  SeriesRecorder(History history) {
    this.history = history;
  }

  /// Records a report that arrived at `time`. Returns the interval since the store's previous one,
  /// or null if it is the first since the store or this leader started.
  @Nullable TimeSpan record(long store, RequestTotals totals, long time) {
    if (openFrom == 0) {
      openFrom = SERIES.stepStart(time + FIRST_REPORTS_MILLIS + SERIES.stepMillis() - 1);
    }
    var last = stores.get(store);
    var amounts = last == null ? null : difference(last.totals(), totals);
    if (last == null || amounts == null) {
      stores.put(store, new LastReport(totals, time, time + WAIT_MIN_MILLIS));
      return null;
    }
    // The store's clock gives the length, so a heartbeat that arrives late shifts nothing.
    long elapsed = totals.uptimeMillis() - last.totals().uptimeMillis();
    long from = last.coveredUntil();
    long to = from + Math.min(time - from, (long) (elapsed * DRIFT_MAX));
    if (to <= from) {
      return null;
    }
    long wait = Math.clamp(2 * (to - from), WAIT_MIN_MILLIS, WAIT_MAX_MILLIS);
    stores.put(store, new LastReport(totals, to, time + wait));
    var interval = new TimeSpan(from, to);
    spread(amounts, interval);
    return interval;
  }

  /// Null if a total has decreased, which means that the store has restarted.
  static double @Nullable [] difference(RequestTotals before, RequestTotals after) {
    var amounts = new double[SeriesStep.AMOUNTS];
    amounts[SeriesStep.READ_BYTES] = after.readBytes() - before.readBytes();
    amounts[SeriesStep.WRITE_BYTES] = after.writeBytes() - before.writeBytes();
    for (int i = 0; i < RequestTotals.BUCKETS; i++) {
      amounts[SeriesStep.READS + i] = after.reads().get(i) - before.reads().get(i);
      amounts[SeriesStep.WRITES + i] = after.writes().get(i) - before.writes().get(i);
    }
    boolean restarted =
        after.uptimeMillis() < before.uptimeMillis()
            || Arrays.stream(amounts).anyMatch(amount -> amount < 0);
    return restarted ? null : amounts;
  }

  private void spread(double[] amounts, TimeSpan interval) {
    long from = Math.max(interval.from(), interval.to() - WAIT_MAX_MILLIS);
    long first = Math.max(openFrom, SERIES.stepStart(from));
    for (long start = first; start < interval.to(); start += SERIES.stepMillis()) {
      double share = interval.shareIn(start, start + SERIES.stepMillis());
      var sums = openSteps.computeIfAbsent(start, _ -> new double[SeriesStep.AMOUNTS]);
      for (int i = 0; i < sums.length; i++) {
        sums[i] += amounts[i] * share;
      }
    }
  }

  /// Puts the complete steps into the history.
  void publish(long now) {
    stores.values().removeIf(last -> now > last.overdueAt() + WAIT_MAX_MILLIS);
    // If all stores are silent, PD was probably paused and their next reports cover the pause.
    stores.values().stream()
        .filter(last -> now <= last.overdueAt())
        .mapToLong(LastReport::coveredUntil)
        .min()
        .ifPresent(this::closeStepsBefore);
  }

  private void closeStepsBefore(long time) {
    openFrom = Math.max(openFrom, SERIES.stepStart(time));
    var complete = openSteps.headMap(openFrom);
    complete.forEach((start, sums) -> history.put(SERIES, new SeriesStep(start, sums)));
    complete.clear();
  }
}
