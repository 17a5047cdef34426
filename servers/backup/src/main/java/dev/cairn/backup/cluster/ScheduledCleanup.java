package dev.cairn.backup.cluster;

import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.LogInspection;
import dev.cairn.backup.restore.LogTruncation;
import dev.cairn.backup.schedule.KnownFormat;
import dev.cairn.backup.schedule.Retention;
import dev.cairn.backup.schedule.Retention.State;
import dev.cairn.backup.schedule.ScheduleCatalog.FullEntry;
import dev.cairn.backup.schedule.ScheduleCatalog.LogEntry;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NewerFormatException;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The step of a scheduled run that checks the backups and the log, deletes what [Retention]
/// allows, and finds the recoverable window.
final class ScheduledCleanup {
  private static final Logger log = LoggerFactory.getLogger(ScheduledCleanup.class);

  /// A run reads this much of the older log again, or the size of a full backup if that is more.
  private static final long REREAD_BYTES_MIN = 1L << 30;

  private final ScheduledRun run;

  /// By name, oldest first.
  private final Map<String, FullEntry> backups = new LinkedHashMap<>();

  private final Map<String, LogEntry> logs = new LinkedHashMap<>();

  /// Damaged backups whose entries a full storage could not take, as after an interrupted deletion.
  private final List<FullEntry> unmarked = new ArrayList<>();

  ScheduledCleanup(ScheduledRun run) {
    this.run = run;
  }

  /// Blocks. Throws `CairnException` if the storage fails, or if no backup continues the log.
  void clean() {
    var contents = run.catalog().read();
    var task = run.logTask();
    // The lease is confirmed after these reads, so they show nothing of a later run.
    long horizonTs = run.lease().report("cleanup");
    contents.problems().forEach(problem -> run.lease().incident("an entry is ignored: " + problem));
    contents.backups().forEach(entry -> backups.put(entry.name(), entry));
    backups.remove(run.lease().progress().getUnfinishedPath());
    for (var entry : List.copyOf(backups.values())) {
      try {
        check(entry);
      } catch (CairnException e) {
        skipUnreadable(entry, e);
      }
    }
    LogEntry running = null;
    for (var entry : contents.logs()) {
      if (task != null && isWrittenBy(task, entry)) {
        running = entry;
        logs.put(entry.name(), entry);
      } else if (run.catalog().isEmpty(entry)) {
        run.catalog().delete(entry);
      } else {
        logs.put(entry.name(), entry);
      }
    }
    if (running == null) {
      run.lease().progress().clearRecoverableFromTs();
    }
    var plan = verifiedPlan(running, horizonTs);
    try {
      apply(plan);
    } finally {
      recordBackups();
    }
    if (task != null && running != null) {
      recordWindow(task, running);
    } else if (task != null && task.getStartTs() != run.grant().getLogTask().getStartTs()) {
      throw new StorageException("a log backup was started meanwhile, and is not recorded yet");
    }
  }

  private boolean isWrittenBy(LogTaskInfo task, LogEntry entry) {
    return run.writes(task, entry) && !(entry.hasOwnFiles() && run.hasOtherEndpoint(task));
  }

  private List<FullEntry> good() {
    return backups.values().stream().filter(entry -> entry.state() == State.GOOD).toList();
  }

  /// Damage is deleted only when a second run has found it too. A file that was just out of reach
  /// for a while therefore costs no backup.
  private void check(FullEntry entry) {
    try (var full = run.open(entry.name())) {
      KnownFormat.requireOfFullBackup(full);
    }
    if (entry.state() == State.GOOD) {
      var found = BackupCatalog.describe(entry.name(), run::open);
      if (found.state() != BackupCatalog.State.COMPLETE) {
        markDamaged(entry, found.error());
      }
    } else if (entry.state() == State.DAMAGED && run.verify(entry.name()).isEmpty()) {
      run.catalog().put(entry.with(State.GOOD));
      backups.put(entry.name(), entry.with(State.GOOD));
    }
  }

  /// Takes the backup out of this run's plan, which then neither uses nor deletes it.
  private void markDamaged(FullEntry entry, String problem) {
    run.lease().incident("the backup %s is damaged: %s".formatted(entry.name(), problem));
    try {
      run.catalog().put(entry.with(State.DAMAGED));
    } catch (StorageException _) {
      unmarked.add(entry);
    }
    backups.remove(entry.name());
  }

  /// A failure of the storage is not damage, so the entry stays as it is. This run's plan neither
  /// uses nor deletes the backup.
  private void skipUnreadable(FullEntry entry, CairnException failure) {
    run.lease()
        .incident(
            "cannot read %s, so it is neither used nor deleted: %s"
                .formatted(entry.name(), failure.getMessage()));
    backups.remove(entry.name());
  }

  /// A base was verified about one retention period ago. It is read again before it replaces older
  /// backups.
  private Retention.Plan verifiedPlan(@Nullable LogEntry running, long horizonTs) {
    while (true) {
      var plan =
          Retention.plan(
              backups.values().stream().map(ScheduledCleanup::toRetention).toList(),
              logs.values().stream()
                  .map(one -> new Retention.Log(one.name(), one.startTs(), one.equals(running)))
                  .toList(),
              horizonTs);
      var base = plan.base();
      if (base == null || plan.backups().stream().noneMatch(one -> one.state() == State.GOOD)) {
        return plan;
      }
      var entry = Invariant.present(backups.get(base.name()), "base");
      try {
        var problem = run.verify(entry.name());
        if (problem.isEmpty()) {
          return plan;
        }
        markDamaged(entry, problem.get());
      } catch (CairnException e) {
        skipUnreadable(entry, e);
      }
    }
  }

  private static Retention.Backup toRetention(FullEntry entry) {
    return new Retention.Backup(
        entry.name(), entry.backupTs(), entry.earliestPoint(), entry.state());
  }

  /// Backups go first, so that the catalog never offers one whose log is gone.
  private void apply(Retention.Plan plan) {
    for (var backup : plan.backups()) {
      delete(Invariant.present(backups.remove(backup.name()), "backup"));
    }
    var base = plan.base();
    unmarked.stream()
        .filter(entry -> base != null && entry.backupTs() < base.backupTs())
        .forEach(this::delete);
    for (var ended : plan.logs()) {
      delete(Invariant.present(logs.remove(ended.name()), "log"));
    }
    for (var old : plan.truncated()) {
      if (base != null && Invariant.present(logs.get(old.name()), "log").hasOwnFiles()) {
        truncate(old.name(), base.backupTs());
      }
    }
  }

  /// Only a good backup needs its log, so the failure to delete another does not end the cleanup. A
  /// deletion first marks its backup as unfinished.
  private void delete(FullEntry entry) {
    try {
      run.catalog().delete(entry);
      logDeletion(entry.name());
    } catch (CairnException e) {
      if (entry.state() == State.GOOD) {
        throw e;
      }
      run.lease().incident("cannot delete " + entry.name() + ": " + e.getMessage());
    }
  }

  private void delete(LogEntry entry) {
    if (entry.hasOwnFiles()) {
      try (var files = run.open(entry.name())) {
        KnownFormat.requireOfLog(files, LogIndexReader::fetchAll);
      } catch (NewerFormatException e) {
        run.lease().incident("cannot delete " + entry.name() + ": " + e.getMessage());
        return;
      }
    }
    run.catalog().delete(entry);
    logDeletion(entry.name());
  }

  private static void logDeletion(String name) {
    log.atInfo().addKeyValue("name", name).log("the backup schedule has deleted a backup or log");
  }

  /// A log that is unreadable, or has stopped before `untilTs`, stays whole. It is deleted once a
  /// base follows its end.
  private void truncate(String name, long untilTs) {
    try (var storage = run.open(name)) {
      LogBackupIndex index;
      try {
        index = LogBackupIndex.readSummary(storage, LogIndexReader::fetchAll);
      } catch (StorageException e) {
        run.lease().incident("cannot truncate " + name + ": " + e.getMessage());
        return;
      }
      if (untilTs <= index.checkpoint()) {
        var _ = LogTruncation.truncate(storage, index, untilTs, false, LogIndexReader::fetchAll);
      }
    }
  }

  private void recordBackups() {
    var good = good();
    var progress = run.lease().progress().setBackups(good.size()).clearLastBackup();
    if (!good.isEmpty()) {
      progress.setLastBackup(ScheduledFullBackup.describe(good.getLast()));
    }
  }

  private void recordWindow(LogTaskInfo task, LogEntry running) {
    var granted = run.grant().getLogTask();
    var config =
        running.hasOwnFiles()
            ? run.storage().resolve(running.name())
            : new StorageConfig(granted.getStorageUrl(), granted.getKeyFile());
    long intactTs;
    try {
      intactTs = intactFrom(config);
    } catch (StorageException e) {
      run.lease().progress().clearRecoverableFromTs();
      if (e instanceof NewerFormatException
          || !running.hasOwnFiles()
          || (task.getPaused() && task.getError().isEmpty())) {
        throw e;
      }
      new ScheduledLog(run).replaceUnreadable(task, String.valueOf(e.getMessage()));
      return;
    }
    var first = good().stream().filter(entry -> entry.backupTs() >= intactTs).findFirst();
    run.lease().progress().setRecoverableFromTs(first.map(FullEntry::earliestPoint).orElse(0L));
    if (first.isEmpty()) {
      throw new StorageException("no good full backup continues the log");
    }
  }

  /// The first timestamp of a full backup from which the log is complete.
  private long intactFrom(StorageConfig config) {
    try (var storage = run.open(config)) {
      var index = LogBackupIndex.readSummary(storage, LogIndexReader::fetchAll);
      long startTs = Math.max(index.header().startTs(), index.header().truncatedTs());
      long lossTs = Math.max(LogInspection.lastLoss(storage, index), lastDamage(storage, index));
      if (lossTs > startTs) {
        run.lease()
            .incident(
                "the log has lost or damaged files with changes up to %s; see `cairn log status --storage %s`"
                    .formatted(Timestamps.toInstant(lossTs), config));
      }
      return Math.max(startTs, lossTs);
    }
  }

  private long lastDamage(ExternalStorage storage, LogBackupIndex index) {
    var progress = run.lease().progress();
    var verifier = new LogVerifier(storage, index, run.lease()::check);
    long rereadBytes = Math.max(REREAD_BYTES_MIN, progress.getLastBackup().getStoredBytes());
    progress.setLogVerification(verifier.advance(progress.getLogVerification(), rereadBytes));
    return verifier.lastLoss(progress.getLogVerification());
  }
}
