package dev.cairn.pd.service.backupschedule;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.placement.LogTaskState;
import dev.cairn.pd.service.logbackup.StorageUrls;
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
  public boolean isOverdue() {
    long allowance =
        isRunning()
            ? Math.max(record.getSchedule().getIntervalMs(), RUN_ALLOWANCE_MIN.toMillis())
            : START_ALLOWANCE.toMillis();
    return exists() && nowMillis > intervalEndMillis() + allowance;
  }

  /// Whether the last run has failed, or the log does not advance.
  public boolean isFailing() {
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
  public Duration lastBackupAge() {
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
    var out = JsonNodeFactory.instance.objectNode().put("state", state());
    var problems = out.putArray("problems");
    if (!exists()) {
      return out;
    }
    failures().forEach(problems::add);
    if (isOverdue()) {
      problems.add(
          "a full backup has been due since %s%s"
              .formatted(
                  time(intervalEndMillis()),
                  isRunning() || !isRunDue() ? "" : ", and no store runs the schedule"));
    }
    out.put("overdue", isOverdue());
    putSchedule(out.putObject("schedule"));
    putBackups(out);
    out.putObject("log")
        .put("state", logState())
        .put("storage", log.hasTask() ? log.getTask().getStorageUrl() : null)
        .put("owned", ownsLog());
    putRuns(out);
    return out;
  }

  private String state() {
    if (!exists()) {
      return "none";
    }
    if (isFailing()) {
      return "failing";
    }
    if (isOverdue()) {
      return "overdue";
    }
    return lastBackup().getBackupTs() == 0 ? "pending" : "ok";
  }

  private void putSchedule(ObjectNode out) {
    var schedule = record.getSchedule();
    out.put("storage", StorageUrls.location(schedule.getStorageUrl()))
        .put("interval", DurationText.of(Duration.ofMillis(schedule.getIntervalMs())))
        .put("retention", DurationText.of(Duration.ofMillis(schedule.getRetentionMs())))
        .put("rate-limit", ByteSize.ofBytes(schedule.getRateLimit()).toString())
        .put("flush-interval", DurationText.of(Duration.ofMillis(schedule.getFlushIntervalMs())))
        .put("key-file", schedule.getKeyFile().isEmpty() ? null : schedule.getKeyFile())
        .put("set_by", schedule.getSetBy());
  }

  private void putBackups(ObjectNode out) {
    out.putNull("last_backup").put("backups", record.getProgress().getBackups());
    if (lastBackup().getBackupTs() != 0) {
      out.putObject("last_backup")
          .put("path", lastBackup().getPath())
          .put("time", time(millis(lastBackup().getBackupTs())))
          .put("ts", lastBackup().getBackupTs())
          .put("age_seconds", lastBackupAge().toSeconds())
          .put("bytes", lastBackup().getStoredBytes());
    }
    out.putNull("recoverable");
    if (hasWindow()) {
      out.putObject("recoverable")
          .put("from", time(windowStartMillis()))
          .put("to", time(windowEndMillis()));
    }
  }

  private void putRuns(ObjectNode out) {
    out.putNull("last_failure").putNull("running");
    if (record.getFailures() > 0) {
      out.putObject("last_failure")
          .put("time", time(millis(record.getFailureTs())))
          .put("message", record.getFailure());
    }
    if (isRunning()) {
      var run = record.getRun();
      out.putObject("running")
          .put("store_id", run.getStoreId())
          .put("phase", run.getPhase())
          .put("since", time(millis(run.getId())));
    }
    out.put("next_run", isRunning() || lacksCredentials ? null : time(nextRunMillis()));
    out.put(
        "requested",
        (record.getChanged() || record.getRequestedTs() != 0)
            && record.getRetryTs() == 0
            && !lacksCredentials);
  }

  private static long millis(long ts) {
    return Timestamps.physicalMillis(ts);
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
