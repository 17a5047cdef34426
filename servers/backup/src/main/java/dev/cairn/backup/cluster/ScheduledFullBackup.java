package dev.cairn.backup.cluster;

import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.schedule.Retention;
import dev.cairn.backup.schedule.ScheduleCatalog.FullEntry;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.error.CairnException;
import java.time.Duration;
import java.util.Map;
import kvproto.cairnpb.ScheduledBackup;

/// The step of a scheduled run that takes and verifies a full backup.
///
/// It resumes the backup of a run that was interrupted or has failed. One that fails again, also
/// because it cannot be read, or in which the verification finds damage, is left to the cleanup.
final class ScheduledFullBackup {
  private static final int CONCURRENCY = 2;
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);

  private final ScheduledRun run;

  ScheduledFullBackup(ScheduledRun run) {
    this.run = run;
  }

  /// Blocks. A backup is needed if one is due, or if none continues the log.
  void takeIfNeeded() {
    var progress = run.lease().progress();
    var task = run.logTask();
    long logStartTs = task == null ? 0 : task.getStartTs();
    if (logStartTs != progress.getLogStartTs()) {
      progress.setLogStartTs(logStartTs).clearRecoverableFromTs();
    }
    boolean lacksBase =
        task != null
            && task.getKeyFile().equals(run.storage().keyFile())
            && progress.getRecoverableFromTs() == 0;
    if (!run.grant().getBackupDue() && !lacksBase && progress.getUnfinishedPath().isEmpty()) {
      return;
    }
    var verified = takeAndVerify(logStartTs);
    progress.setLastBackup(describe(verified));
    if (lacksBase) {
      progress.setRecoverableFromTs(verified.earliestPoint());
    }
    if (task != null && !task.getPaused()) {
      BackupScheduleClient.flushIfPossible(run.cluster(), run.env().clock());
    }
  }

  static ScheduledBackup describe(FullEntry entry) {
    return ScheduledBackup.newBuilder()
        .setPath(entry.name())
        .setBackupTs(entry.backupTs())
        .setStoredBytes(entry.storedBytes())
        .build();
  }

  /// Returns a backup from after `logStartTs`.
  private FullEntry takeAndVerify(long logStartTs) {
    var progress = run.lease().progress();
    var unfinished =
        run.catalog().read().backups().stream()
            .filter(one -> one.name().equals(progress.getUnfinishedPath()))
            .filter(one -> one.backupTs() > logStartTs)
            .findAny();
    var name =
        unfinished.orElseGet(() -> run.catalog().addBackup(run.now(), run.env().random())).name();
    progress.setUnfinishedPath(name);
    try {
      take(name);
      return verify(name);
    } catch (CairnException e) {
      if (unfinished.isPresent()) {
        progress.clearUnfinishedPath();
      }
      throw e;
    }
  }

  private void take(String name) {
    var _ = run.lease().report("full backup");
    try (var backup = run.open(name)) {
      if (backup.read(FullManifest.NAME) == null) {
        var options =
            new FullBackup.Options(
                run.storage().resolve(name),
                run.grant().getSchedule().getRateLimit(),
                CONCURRENCY,
                RETRY_TIMEOUT);
        try (var watched =
            run.lease()
                .watch(Storages.open(options.storage(), run.env(), run.lease().outageWait()))) {
          var _ =
              FullBackup.run(
                  run.cluster(), run.env(), options, watched, ProgressListener.NONE, Map.of());
        }
      }
    }
  }

  private FullEntry verify(String name) {
    var _ = run.lease().report("verification");
    var problem = run.verify(name);
    if (problem.isPresent()) {
      run.lease().progress().clearUnfinishedPath();
      throw new StorageException(name + " has failed its verification: " + problem.get());
    }
    try (var backup = run.open(name)) {
      var manifest = new BackupVerifier(backup).manifest();
      var lack = manifest.incompleteness();
      var entry =
          new FullEntry(
              name,
              lack.isEmpty() ? Retention.State.GOOD : Retention.State.INCOMPLETE,
              manifest.backupTs(),
              manifest.earliestPoint(),
              manifest.totals().storedBytes(),
              !manifest.parts().isEmpty());
      run.catalog().put(entry);
      run.lease().progress().clearUnfinishedPath();
      if (lack.isPresent()) {
        throw new StorageException(name + ": " + lack.get() + DamagedKeys.ADVICE);
      }
      return entry;
    }
  }
}
