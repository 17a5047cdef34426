package dev.cairn.backup.schedule;

import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/// Decides what a schedule may delete. A pure function.
///
/// The *base* is the newest good backup that can restore the *horizon*, the start of the retention
/// period. Every later time is restored by the base or a newer backup, with the log from that
/// backup on. So only what precedes the base is deleted, and nothing good while there is no base.
public final class Retention {
  /// The condition of a full backup.
  public enum State {
    /// It was verified, and is not known to have changed.
    GOOD,
    /// It was verified, and has lost or changed a file since.
    DAMAGED,
    /// It was verified, but lacks keys that the cluster could not read. It replaces no good one.
    INCOMPLETE,
    /// It was never verified, and no run will finish it.
    UNFINISHED
  }

  /// A full backup.
  ///
  /// @param earliestPoint the first timestamp that it can restore with a log
  public record Backup(String name, long backupTs, long earliestPoint, State state) {}

  /// A log. A cluster has one at a time, so each has ended before the next one starts.
  ///
  /// @param running whether it is that of the cluster's task
  public record Log(String name, long startTs, boolean running) {}

  /// What to delete.
  ///
  /// @param base null if no good backup is old enough
  /// @param truncated the logs to truncate up to the timestamp of `base`
  public record Plan(
      @Nullable Backup base, List<Backup> backups, List<Log> logs, List<Log> truncated) {}

  private Retention() {}

  /// @param horizonTs a timestamp that is certainly older than the retention period; 0 if none is
  public static Plan plan(List<Backup> backups, List<Log> logs, long horizonTs) {
    var good = backups.stream().filter(backup -> backup.state() == State.GOOD).toList();
    var base =
        good.stream()
            .filter(backup -> backup.earliestPoint() <= horizonTs)
            .max(Comparator.comparingLong(Backup::backupTs))
            .orElse(null);
    long baseTs = base == null ? 0 : base.backupTs();
    long newestTs = good.stream().mapToLong(Backup::backupTs).max().orElse(0);
    var incomplete =
        backups.stream()
            .filter(backup -> backup.state() == State.INCOMPLETE && backup.backupTs() >= baseTs)
            .mapToLong(Backup::backupTs)
            .summaryStatistics();
    return new Plan(
        base,
        backups.stream()
            .filter(backup -> isObsolete(backup, baseTs, newestTs, incomplete))
            .toList(),
        logs.stream().filter(log -> endTs(log, logs) <= baseTs).toList(),
        logs.stream().filter(log -> log.startTs() < baseTs && baseTs < endTs(log, logs)).toList());
  }

  /// What is left of a damaged backup may be the only copy of the data, until a newer one is good.
  /// Each retry of a run adds an incomplete backup, so only the first and the last of them stay.
  private static boolean isObsolete(
      Backup backup, long baseTs, long newestTs, LongSummaryStatistics incomplete) {
    return switch (backup.state()) {
      case GOOD -> backup.backupTs() < baseTs;
      case DAMAGED -> backup.backupTs() < newestTs;
      case INCOMPLETE ->
          backup.backupTs() != incomplete.getMin() && backup.backupTs() != incomplete.getMax();
      case UNFINISHED -> true;
    };
  }

  /// A timestamp after all changes in `log`.
  private static long endTs(Log log, List<Log> logs) {
    return log.running()
        ? Long.MAX_VALUE
        : logs.stream()
            .mapToLong(Log::startTs)
            .filter(startTs -> startTs > log.startTs())
            .min()
            .orElse(Long.MAX_VALUE);
  }
}
