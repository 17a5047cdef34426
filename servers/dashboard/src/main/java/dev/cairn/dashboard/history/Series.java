package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.HistoryTable.SERIES;

import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The cluster's request rates and latencies over time.
///
/// @param points one for each step of the window, oldest first
public record Series(long stepMillis, List<Point> points) {
  private static final int POINTS_MAX = 720;
  private static final double MILLIS_PER_SECOND = 1000;

  /// One step, which starts at `time`.
  public record Point(long time, Requests reads, Requests writes) {}

  /// The reads or the writes of one step. All values are NaN if no store reported, and the
  /// latencies are also NaN if there was no request.
  public record Requests(
      double perSecond, double bytesPerSecond, double p50Millis, double p99Millis) {}

  /// The series for the `window` before `now`, in the finest steps that give at most 720 points.
  public static Series of(History history, long now, Duration window) {
    long step =
        SERIES.stepMillis() * Math.ceilDiv(window.toMillis(), POINTS_MAX * SERIES.stepMillis());
    int count = Math.toIntExact(Math.ceilDiv(window.toMillis(), step));
    long first = now - Math.floorMod(now, step) - (count - 1) * step;
    var sums = new double[count][SeriesStep.AMOUNTS];
    var seconds = new double[count];
    for (var recorded : history.between(SERIES, SeriesStep.class, first, now)) {
      int index = (int) ((recorded.time() - first) / step);
      seconds[index] += SERIES.stepMillis() / MILLIS_PER_SECOND;
      for (int i = 0; i < SeriesStep.AMOUNTS; i++) {
        sums[index][i] += recorded.amount(i);
      }
    }
    var points = new ArrayList<Point>(count);
    for (int i = 0; i < count; i++) {
      points.add(
          new Point(
              first + i * step,
              requests(sums[i], SeriesStep.READS, sums[i][SeriesStep.READ_BYTES], seconds[i]),
              requests(sums[i], SeriesStep.WRITES, sums[i][SeriesStep.WRITE_BYTES], seconds[i])));
    }
    return new Series(step, points);
  }

  static Requests requests(double[] sums, int firstBucket, double bytes, double seconds) {
    var buckets = Arrays.copyOfRange(sums, firstBucket, firstBucket + RequestTotals.BUCKETS);
    double count = Arrays.stream(buckets).sum();
    return new Requests(
        count / seconds,
        bytes / seconds,
        latencyMillis(buckets, 0.5 * count),
        latencyMillis(buckets, 0.99 * count));
  }

  /// The latency of the request at `rank`, interpolated within its bucket as Prometheus does.
  private static double latencyMillis(double[] buckets, double rank) {
    if (rank == 0) {
      return Double.NaN;
    }
    double lower = 0;
    double upper = RequestTotals.FIRST_BUCKET_SECONDS * MILLIS_PER_SECOND;
    double remaining = rank;
    for (int i = 0; i < buckets.length - 1; i++) {
      if (remaining <= buckets[i]) {
        return lower + (upper - lower) * remaining / buckets[i];
      }
      remaining -= buckets[i];
      lower = upper;
      upper *= 2;
    }
    return lower;
  }
}
