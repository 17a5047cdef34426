package dev.cairn.net.placement;

import java.util.List;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskInfo;

/// Names the state of a log backup task.
public final class LogTaskState {
  /// A store cannot flush, and keeps trying.
  public static final String FAILING = "failing";

  /// Stores report every 2 seconds.
  private static final long SILENT_AFTER_MILLIS = 10_000;

  private LogTaskState() {}

  /// `failed`, `paused`, [#FAILING] or `running`.
  public static String of(LogTaskInfo task, List<LogStoreStatus> stores) {
    if (!task.getError().isEmpty()) {
      return "failed";
    }
    if (task.getPaused()) {
      return "paused";
    }
    return stores.stream().anyMatch(store -> !isSilent(store) && !store.getError().isEmpty())
        ? FAILING
        : "running";
  }

  /// Whether the store's report is too old to count.
  public static boolean isSilent(LogStoreStatus store) {
    return store.getReportAgeMs() > SILENT_AFTER_MILLIS;
  }
}
