package dev.cairn.backup.cluster;

import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.backup.schedule.ScheduleCatalog;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NewerFormatException;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.BackupRunGrant;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;

/// One run of the backup schedule, and what its three steps share.
///
/// [ScheduledLog] keeps the log backup running, [ScheduledFullBackup] takes a full backup if one is
/// needed, and [ScheduledCleanup] applies the retention. A step also runs after a failure of the
/// one before: a full backup is useful without a log, and a cleanup makes room in a full storage.
///
/// @param storage the schedule's
record ScheduledRun(
    ClusterConnection cluster,
    Env env,
    BackupRunGrant grant,
    ScheduleLease lease,
    StorageConfig storage,
    ScheduleCatalog catalog) {
  /// Blocks, and returns why the run failed, or an empty string.
  static String execute(
      ClusterConnection cluster,
      Env env,
      BackupRunGrant grant,
      ScheduleLease lease,
      StoreClaims claims) {
    var schedule = grant.getSchedule();
    var storage = new StorageConfig(schedule.getStorageUrl(), schedule.getKeyFile());
    try (var root = lease.guard(Storages.open(storage, env, lease.outageWait()))) {
      ClusterStorageProbe.requireAccepted(cluster, storage);
      long history = grant.getProgress().getHistoryId();
      long id = history == 0 ? PdClient.await(cluster.pd().clusterId()) : history;
      var catalog = new ScheduleCatalog(root, id, LogIndexReader::fetchAll);
      var run = new ScheduledRun(cluster, env, grant, lease, storage, catalog);
      return run.takeSteps(new ScheduledClaims(run, claims));
    }
  }

  private String takeSteps(ScheduledClaims claims) {
    var errors = new ArrayList<String>();
    try {
      claims.claim();
    } catch (CairnException _) {
      // The storage may be full. The last step reports what this cleanup cannot do.
      step("cleanup", claims::claimOrCheck, new ScheduledCleanup(this)::clean, new ArrayList<>());
    }
    step("log backup", claims::claim, new ScheduledLog(this)::ensure, errors);
    step("full backup", claims::claim, new ScheduledFullBackup(this)::takeIfNeeded, errors);
    step("cleanup", claims::claimOrCheck, new ScheduledCleanup(this)::clean, errors);
    return String.join("; ", errors);
  }

  private void step(String phase, Runnable claim, Runnable step, List<String> errors) {
    var _ = lease.report(phase);
    try {
      claim.run();
      step.run();
    } catch (CairnException e) {
      var cause = e instanceof FullBackup.ResumableException resumable ? resumable.failure() : e;
      errors.add(phase + ": " + cause.getMessage());
    }
  }

  /// Opens a directory of the schedule's storage; see [ScheduleLease#guard].
  ExternalStorage open(String name) {
    return open(storage.resolve(name));
  }

  ExternalStorage open(StorageConfig config) {
    return lease.guard(Storages.open(config, env, lease.outageWait()));
  }

  /// The cluster's log backup task without its credentials, or null.
  @Nullable LogTaskInfo logTask() {
    var status = new LogTaskAdmin(cluster.pd()).status();
    return status.hasTask() ? status.getTask() : null;
  }

  /// Whether `task` writes the log of `entry`.
  boolean writes(LogTaskInfo task, ScheduleCatalog.LogEntry entry) {
    var location = new StorageConfig(task.getStorageUrl(), "").redactedUrl();
    return entry.hasOwnFiles()
        ? location.equals(storage.resolve(entry.name()).redactedUrl())
        : location.equals(entry.location()) && task.getStartTs() == entry.startTs();
  }

  /// Whether `task` was started before this run, with another S3 endpoint than the schedule's. The
  /// schedule's storage may then have a copy of its log that lacks the last flushes.
  boolean hasOtherEndpoint(LogTaskInfo task) {
    var granted = grant.getLogTask();
    return task.getStartTs() == granted.getStartTs()
        && !new StorageConfig(granted.getStorageUrl(), "").endpoint().equals(storage.endpoint());
  }

  /// Reads every file of a full backup, and returns the first problem of its data. Throws
  /// [CairnException] if the storage fails, or the format is newer.
  Optional<String> verify(String name) {
    try (var backup = open(name)) {
      try {
        return new BackupVerifier(backup).verify(_ -> lease.check()).stream().findFirst();
      } catch (NewerFormatException e) {
        throw e;
      } catch (StorageException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  /// A fresh timestamp.
  long now() {
    return PdClient.await(cluster.pd().timestamp());
  }
}
