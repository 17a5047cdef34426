package dev.cairn.backup.cluster;

import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.schedule.ScheduleCatalog.LogEntry;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.PdRefusedException;
import java.time.Duration;
import kvproto.cairnpb.ChangeLogTaskRequest.Change;
import kvproto.cairnpb.LogTaskInfo;

/// The step of a scheduled run that keeps the log backup running.
///
/// | the cluster's task | action |
/// |---|---|
/// | none | start one |
/// | of an earlier history | stop it and start one |
/// | not started by the schedule | record where it writes, and never change it |
/// | in the schedule's former storage, or at its former S3 endpoint | flush and stop it, and start one |
/// | failed, and its log has ended | stop it and start one |
/// | failed otherwise | resume it |
/// | with other credentials or another flush interval | pause, change and resume it |
/// | paused by a command | leave it paused |
final class ScheduledLog {
  private static final String TASK_NAME = "schedule";

  private final ScheduledRun run;
  private final LogTaskAdmin admin;

  ScheduledLog(ScheduledRun run) {
    this.run = run;
    this.admin = new LogTaskAdmin(run.cluster().pd());
  }

  /// Blocks. Throws [CairnException] if the log is not in the wanted state afterwards.
  void ensure() {
    var progress = run.lease().progress();
    if (!run.grant().hasLogTask()) {
      if (progress.getLogStartTs() != 0) {
        run.lease().incident("the log backup was stopped; a new log and a full backup follow");
      }
      start();
      return;
    }
    var task = run.grant().getLogTask();
    if (task.getEnded()) {
      replace(task);
      return;
    }
    var location = new StorageConfig(task.getStorageUrl(), "").redactedUrl();
    var entry = run.catalog().read().logs().stream().filter(one -> run.writes(task, one)).findAny();
    boolean hasSameKey = task.getKeyFile().equals(run.storage().keyFile());
    if (entry.filter(LogEntry::hasOwnFiles).isPresent() && hasSameKey) {
      progress.setOwnLogLocation(location);
      if (run.hasOtherEndpoint(task)) {
        move(task);
      } else {
        maintain(task, entry.get());
      }
    } else if (location.equals(progress.getOwnLogLocation())) {
      move(task);
    } else if (!hasSameKey) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the task '%s' has another key file than the schedule, so no restore can combine them; run `cairn log stop`"
              .formatted(task.getName()));
    } else if (entry.isEmpty()) {
      var _ = run.catalog().addLog(task.getStartTs(), location, run.env().random());
    }
  }

  private void maintain(LogTaskInfo task, LogEntry entry) {
    var wanted = run.storage().resolve(entry.name());
    boolean hasFailed = !task.getError().isEmpty();
    if (hasFailed && hasEnded(wanted)) {
      replaceEnded(task);
      return;
    }
    boolean isChanged =
        !task.getStorageUrl().equals(wanted.url())
            || task.getFlushIntervalMs() != flushInterval().toMillis();
    if (isChanged) {
      change(task, wanted);
    }
    if (hasFailed || run.lease().progress().getPausedLogTs() == task.getStartTs()) {
      resume(task);
    }
  }

  private boolean hasEnded(StorageConfig config) {
    try (var log = run.open(config)) {
      return log.read(LogHeader.NAME) == null || !LogEvents.BREAKS.list(log).isEmpty();
    }
  }

  private void change(LogTaskInfo task, StorageConfig wanted) {
    if (!task.getPaused()) {
      BackupScheduleClient.flushIfPossible(run.cluster(), run.env().clock());
      run.lease().progress().setPausedLogTs(task.getStartTs());
      var _ = run.lease().report("log backup");
      var _ = admin.change(task.getStartTs(), Change.PAUSE);
      // A store takes the new settings only if it has seen the pause.
      var _ = new LogTaskConfirmation(run.cluster(), run.env().clock()).awaitIdle();
    }
    admin.replaceUrl(
        admin.task().toBuilder().setFlushIntervalMs(flushInterval().toMillis()).build(), wanted);
  }

  private void resume(LogTaskInfo task) {
    run.lease().check();
    try {
      var _ = admin.change(task.getStartTs(), Change.RESUME);
    } catch (CairnException e) {
      if (!(e.getCause() instanceof PdRefusedException)) {
        throw e;
      }
      // GC has passed the checkpoint.
      replaceEnded(task);
      return;
    }
    run.lease().progress().clearPausedLogTs();
    var stores =
        new LogTaskConfirmation(run.cluster(), run.env().clock()).awaitWriting(task.getStartTs());
    if (!stores.problem().isEmpty()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot resume it: " + stores.problem());
    }
    if (!task.getError().isEmpty()) {
      run.lease().incident("the log backup had failed, and is resumed: " + task.getError());
    }
  }

  /// An old storage that fails must not leave the cluster without backups, and the next full backup
  /// has what its log lacks.
  private void move(LogTaskInfo task) {
    var _ = ClusterStorageProbe.run(run.cluster(), run.storage());
    var lack = new FinalLogFlush(run.cluster(), run.env().clock()).attempt(task);
    restart(task);
    lack.ifPresent(text -> run.lease().incident("in the former storage, " + text));
  }

  private void replaceEnded(LogTaskInfo task) {
    replace(task);
    run.lease()
        .incident(
            "the log ended at %s, so a new log and a full backup follow: %s"
                .formatted(Timestamps.toInstant(task.getCheckpoint()), task.getError()));
  }

  /// Replaces the schedule's own log, which no restore can read. PD then grants the next run, for
  /// the full backup.
  void replaceUnreadable(LogTaskInfo task, String problem) {
    replace(task);
    run.lease().incident("the log is damaged, so a new log and a full backup follow: " + problem);
  }

  /// Stopping a task is final, so the stores first show that they can write the next. A directory
  /// that they do not share at the moment fails that test.
  private void replace(LogTaskInfo task) {
    var _ = ClusterStorageProbe.run(run.cluster(), run.storage());
    if (!task.getPaused()) {
      BackupScheduleClient.flushIfPossible(run.cluster(), run.env().clock());
    }
    restart(task);
  }

  private void restart(LogTaskInfo task) {
    run.lease().check();
    var _ = admin.change(task.getStartTs(), Change.STOP);
    start();
  }

  private void start() {
    var progress = run.lease().progress().clearLogStartTs().clearRecoverableFromTs();
    var entry = run.catalog().addLog(run.now(), "", run.env().random());
    var config = run.storage().resolve(entry.name());
    progress.setOwnLogLocation(config.redactedUrl()).clearPausedLogTs();
    var _ = run.lease().report("log backup");
    try (var log = run.open(config)) {
      var _ =
          new LogTaskStarter(run.cluster(), run.env().clock(), config, log)
              .start(TASK_NAME, flushInterval());
    }
  }

  private Duration flushInterval() {
    return Duration.ofMillis(run.grant().getSchedule().getFlushIntervalMs());
  }
}
