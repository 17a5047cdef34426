package dev.cairn.pd.feature.backup;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.base.env.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import kvproto.cairnpb.LogRangeCheckpoint;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskHeartbeatRequest;

/// What the stores have reported on one task. It is not stored: after a PD leader change, the next
/// flush of each store rebuilds it.
///
/// Thread-safe, except that the caller serializes [#advance].
final class TaskProgress {
  private static final int STORES_MAX = 10_000;
  private static final int ERROR_LENGTH_MAX = 2000;

  private final Clock clock;
  private final RangeMax<Long> ranges;
  private final Map<Long, Report> reports = new TreeMap<>();
  private boolean hasHeldFlush;

  private record Report(
      long checkpoint, long receivedNanos, String error, boolean writing, String blocker) {}

  /// Every key starts at `checkpoint`.
  TaskProgress(Clock clock, long checkpoint) {
    this.clock = clock;
    this.ranges = new RangeMax<>(checkpoint);
  }

  /// The report's error, cut to a bounded length.
  static String errorOf(LogTaskHeartbeatRequest report) {
    return bounded(report.getError());
  }

  private static String bounded(String text) {
    return text.length() <= ERROR_LENGTH_MAX ? text : text.substring(0, ERROR_LENGTH_MAX);
  }

  /// Adds checkpoints and returns the one that every key has reached.
  long advance(List<LogRangeCheckpoint> checkpoints) {
    for (var checkpoint : checkpoints) {
      var range =
          new KeyRange(
              Key.of(checkpoint.getStartKey().toByteArray()),
              Key.of(checkpoint.getEndKey().toByteArray()));
      ranges.raise(range, checkpoint.getTs());
    }
    return ranges.min();
  }

  synchronized void recordStore(LogTaskHeartbeatRequest report) {
    var previous = reports.get(report.getStoreId());
    if (previous == null && reports.size() >= STORES_MAX) {
      return;
    }
    long checkpoint =
        report.getCheckpointsList().stream()
            .mapToLong(LogRangeCheckpoint::getTs)
            .min()
            .orElse(previous == null ? 0 : previous.checkpoint());
    hasHeldFlush |=
        report.getCheckpointsCount() > 0 && previous != null && checkpoint <= previous.checkpoint();
    reports.put(
        report.getStoreId(),
        new Report(
            checkpoint,
            clock.monotonicNanos(),
            errorOf(report),
            report.getWriting(),
            bounded(report.getBlocker())));
  }

  /// See [LogBackupTasks#takeHeldFlush].
  synchronized boolean takeHeldFlush() {
    boolean wasHeld = hasHeldFlush;
    hasHeldFlush = false;
    return wasHeld;
  }

  synchronized void clearErrors() {
    reports.replaceAll(
        (_, report) -> new Report(report.checkpoint(), report.receivedNanos(), "", false, ""));
  }

  /// The last report of each store, in id order.
  synchronized List<LogStoreStatus> stores() {
    long now = clock.monotonicNanos();
    return reports.entrySet().stream()
        .map(entry ->
            LogStoreStatus.newBuilder()
                .setStoreId(entry.getKey())
                .setCheckpoint(entry.getValue().checkpoint())
                .setReportAgeMs(
                    TimeUnit.NANOSECONDS.toMillis(now - entry.getValue().receivedNanos()))
                .setError(entry.getValue().error())
                .setWriting(entry.getValue().writing())
                .setBlocker(entry.getValue().blocker())
                .build())
        .toList();
  }
}
