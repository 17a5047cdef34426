package dev.cairn.pd.feature.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.pdapi.BackupScheduleResponse;
import dev.cairn.net.pdapi.BackupScheduleResponse.Backup;
import dev.cairn.net.pdapi.BackupScheduleResponse.Failure;
import dev.cairn.net.pdapi.BackupScheduleResponse.Gap;
import dev.cairn.net.pdapi.BackupScheduleResponse.Log;
import dev.cairn.net.pdapi.BackupScheduleResponse.Run;
import dev.cairn.net.pdapi.BackupScheduleResponse.Schedule;
import dev.cairn.net.pdapi.BackupScheduleResponse.Window;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.rpc.placement.LogTaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.BackupScheduleRecord;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.cairnpb.ScheduledBackup;

/// What the stored state of the backup schedule means at one moment. It needs no store, so a backup
/// becomes overdue also if none runs the schedule. It has no credentials.
///
/// @param lacksCredentials whether the schedule was recovered from saved metadata, which omits them
/// @param isLeased whether the stored run has its lease
/// @param nowMillis by the clock that the timestamps follow
public record ScheduleStatus(
    BackupScheduleRecord record,
    boolean lacksCredentials,
    boolean isLeased,
    LogTaskStatusResponse log,
    long nowMillis) {
  /// How long a due backup may wait for its run.
  private static final Duration START_ALLOWANCE = Duration.ofMinutes(5);

  /// A backup that is running may take one interval, and at least this.
  private static final Duration RUN_ALLOWANCE_MIN = Duration.ofMinutes(10);

  /// Whether the cluster has a schedule.
  public boolean exists() {
    return record.hasSchedule();
  }

  /// Whether the schedule has started the cluster's log backup task.
  boolean ownsLog() {
    return log.hasTask()
        && log.getTask().getStorageUrl().equals(record.getProgress().getOwnLogLocation());
  }

  private ScheduledBackup lastBackup() {
    return record.getProgress().getLastBackup();
  }

  /// When the interval asks for the next backup. A backup that took longer delays it.
  private long intervalEndMillis() {
    return lastBackup().getBackupTs() == 0
        ? millis(record.getSetTs())
        : Math.max(
            millis(lastBackup().getBackupTs()) + record.getSchedule().getIntervalMs(),
            millis(record.getVerifiedTs()));
  }

  boolean isBackupDue() {
    return nowMillis >= intervalEndMillis()
        || lastBackup().getBackupTs() <= record.getRequestedTs();
  }

  boolean isRunDue() {
    return !lacksCredentials && nowMillis >= nextRunMillis();
  }

  private long nextRunMillis() {
    if (record.getRetryTs() != 0) {
      return millis(record.getRetryTs());
    }
    boolean isNeeded = record.hasRun() || record.getChanged() || isBackupDue() || logNeedsRun();
    return isNeeded ? nowMillis : intervalEndMillis();
  }

  private boolean logNeedsRun() {
    return !log.hasTask() || !isLogKnown() || (ownsLog() && !log.getTask().getError().isEmpty());
  }

  private boolean isLogKnown() {
    return log.hasTask() && log.getTask().getStartTs() == record.getProgress().getLogStartTs();
  }

  private boolean isRunning() {
    return isLeased && !record.getRun().getCancelled();
  }

  /// Whether a full backup should have been verified by now.
  boolean isOverdue() {
    long allowance =
        isRunning()
            ? Math.max(record.getSchedule().getIntervalMs(), RUN_ALLOWANCE_MIN.toMillis())
            : START_ALLOWANCE.toMillis();
    return exists() && nowMillis > intervalEndMillis() + allowance;
  }

  /// Whether the last run has failed, or the log does not advance.
  boolean isFailing() {
    return !failures().isEmpty();
  }

  private List<String> failures() {
    if (!exists()) {
      return List.of();
    }
    var failures = new ArrayList<String>();
    if (lacksCredentials) {
      failures.add(
          "the credentials of the storage were not recovered with PD's metadata; set the schedule again");
    }
    if (record.getFailedRuns() > 0) {
      failures.add("the last run failed: " + record.getFailure());
    }
    logProblem().ifPresent(failures::add);
    return failures;
  }

  private Optional<String> logProblem() {
    var state = logState();
    boolean isBeingSetUp =
        log.hasTask()
            ? isRunning() && log.getTask().getStartTs() == record.getProgress().getPausedLogTs()
            : record.getChanged();
    if (isBeingSetUp || state.equals(LogTaskState.RUNNING)) {
      return Optional.empty();
    }
    if (!log.hasTask()) {
      return Optional.of("no log backup runs, so the changes after the last backup are not saved");
    }
    var error = log.getTask().getError();
    return Optional.of(
        error.isEmpty()
            ? "the log backup is " + state + "; see `cairn log status`"
            : "the log backup has failed: " + error);
  }

  private String logState() {
    if (!log.hasTask()) {
      return "none";
    }
    var task = log.getTask();
    var state = LogTaskState.of(task, log.getStoresList());
    boolean isLagging = LogTaskState.isLagging(task, nowMillis - millis(task.getCheckpoint()));
    return state.equals(LogTaskState.RUNNING) && isLagging ? LogTaskState.STALLED : state;
  }

  /// The age of the last verified backup, or of the schedule while it has none.
  Duration lastBackupAge() {
    long since = lastBackup().getBackupTs() == 0 ? record.getSetTs() : lastBackup().getBackupTs();
    return Duration.ofMillis(Math.max(0, nowMillis - millis(since)));
  }

  /// The length of the recoverable window.
  public Duration recoverable() {
    return hasWindow() ? Duration.ofMillis(windowEndMillis() - windowStartMillis()) : Duration.ZERO;
  }

  private boolean hasWindow() {
    return isLogKnown()
        && record.getProgress().getRecoverableFromTs() != 0
        && windowStartMillis() <= windowEndMillis();
  }

  /// Rounded up, so that a restore accepts it.
  private long windowStartMillis() {
    return millis(record.getProgress().getRecoverableFromTs()) + 1;
  }

  private long windowEndMillis() {
    return millis(log.getTask().getCheckpoint());
  }

  /// The body of `GET /pd/api/v1/backup-schedule`.
  public ObjectNode toJson() {
    return PdJson.MAPPER.valueToTree(exists() ? describe() : BackupScheduleResponse.Summary.NONE);
  }

  private BackupScheduleResponse describe() {
    var run = record.getRun();
    return new BackupScheduleResponse(
        state(),
        problems(),
        isOverdue(),
        describeSchedule(),
        lastBackup().getBackupTs() == 0 ? null : describeLastBackup(),
        record.getProgress().getBackups(),
        hasWindow()
            ? new Window(time(windowStartMillis()), time(windowEndMillis()), rawGaps())
            : null,
        new Log(logState(), log.hasTask() ? log.getTask().getStorageUrl() : null, ownsLog()),
        record.getFailures() > 0
            ? new Failure(time(millis(record.getFailureTs())), record.getFailure())
            : null,
        isRunning() ? new Run(run.getStoreId(), run.getPhase(), time(millis(run.getId()))) : null,
        isRunning() || lacksCredentials ? null : time(nextRunMillis()),
        /* requested= */ (record.getChanged() || record.getRequestedTs() != 0)
            && record.getRetryTs() == 0
            && !lacksCredentials);
  }

  /// Their bounds are rounded outwards, and can be restored unless they are the window's.
  private List<Gap> rawGaps() {
    var task = log.getTask();
    long startTs = record.getProgress().getRecoverableFromTs();
    return task.getRawGapsList().stream()
        .filter(gap ->
            task.getHasRawData()
                && gap.getToTs() > startTs
                && gap.getFromTs() < task.getCheckpoint())
        .map(gap ->
            new Gap(
                time(Math.max(millis(gap.getFromTs()), windowStartMillis())),
                time(Math.min(millis(gap.getToTs()) + 1, windowEndMillis()))))
        .toList();
  }

  private List<String> problems() {
    var problems = new ArrayList<>(failures());
    if (isOverdue()) {
      problems.add(
          "a full backup has been due since %s%s"
              .formatted(
                  time(intervalEndMillis()),
                  isRunning() || !isRunDue() ? "" : ", and no store runs the schedule"));
    }
    return problems;
  }

  private String state() {
    if (isFailing()) {
      return "failing";
    }
    if (isOverdue()) {
      return "overdue";
    }
    return lastBackup().getBackupTs() == 0 ? "pending" : "ok";
  }

  private Schedule describeSchedule() {
    var schedule = record.getSchedule();
    return new Schedule(
        StorageUrls.location(schedule.getStorageUrl()),
        DurationText.of(Duration.ofMillis(schedule.getIntervalMs())),
        DurationText.of(Duration.ofMillis(schedule.getRetentionMs())),
        ByteSize.ofBytes(schedule.getRateLimit()).toString(),
        DurationText.of(Duration.ofMillis(schedule.getFlushIntervalMs())),
        schedule.getKeyFile().isEmpty() ? null : schedule.getKeyFile(),
        schedule.getSetBy());
  }

  private Backup describeLastBackup() {
    var backup = lastBackup();
    return new Backup(
        backup.getPath(),
        time(millis(backup.getBackupTs())),
        backup.getBackupTs(),
        lastBackupAge().toSeconds(),
        backup.getStoredBytes());
  }

  private static long millis(long ts) {
    return Timestamps.physicalMillis(ts);
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
