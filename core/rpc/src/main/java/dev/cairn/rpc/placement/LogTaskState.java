package dev.cairn.rpc.placement;

import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskInfo;

/// Names the state of a log backup task.
public final class LogTaskState {
  /// A store cannot flush, and keeps trying.
  public static final String FAILING = "failing";

  /// No store has an error, but the checkpoint cannot advance.
  public static final String STALLED = "stalled";

  /// The checkpoint advances.
  public static final String RUNNING = "running";

  /// How far beyond its flush interval a task may be behind, as in the LogBackupLagging alert.
  private static final Duration LAG_ALLOWANCE = Duration.ofMinutes(5);

  /// Stores report every 2 seconds.
  private static final long SILENT_AFTER_MILLIS = 10_000;

  private LogTaskState() {}

  /// `failed`, `paused`, [#FAILING], [#STALLED] or [#RUNNING].
  public static String of(LogTaskInfo task, List<LogStoreStatus> stores) {
    if (!task.getError().isEmpty()) {
      return "failed";
    }
    if (task.getPaused()) {
      return "paused";
    }
    if (stores.stream().anyMatch(store -> !isSilent(store) && !store.getError().isEmpty())) {
      return FAILING;
    }
    return stores.stream().anyMatch(store -> !isSilent(store) && !store.getBlocker().isEmpty())
        ? STALLED
        : RUNNING;
  }

  /// The store's error, or else what keeps its checkpoint from advancing; empty if there is
  /// neither.
  public static String problem(LogStoreStatus store) {
    return store.getError().isEmpty() ? store.getBlocker() : store.getError();
  }

  /// Whether a checkpoint of this age is too old for `task`.
  public static boolean isLagging(LogTaskInfo task, long lagMillis) {
    return lagMillis > task.getFlushIntervalMs() + LAG_ALLOWANCE.toMillis();
  }

  /// Whether the store's report is too old to count.
  public static boolean isSilent(LogStoreStatus store) {
    return store.getReportAgeMs() > SILENT_AFTER_MILLIS;
  }
}
