package dev.cairn.pd.feature.backup;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaMessages;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import kvproto.cairnpb.BackupRunGrant;
import kvproto.cairnpb.BackupRunReport;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import kvproto.cairnpb.BackupScheduleInfo;
import kvproto.cairnpb.BackupScheduleProgress;
import kvproto.cairnpb.BackupScheduleRecord;
import kvproto.cairnpb.BackupScheduleResponse;
import kvproto.cairnpb.JobRecord;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the cluster's backup schedule, of which there is at most one, during a PD leader's term.
///
/// When a run is due, the next store that offers itself gets it, with a lease that its heartbeats
/// renew. Only that run's reports are accepted. The run is stored, so it outlives this leader: the
/// next one counts the lease from the start of its term.
///
/// Thread-safe. The synchronized methods may block on PD's Raft log. Every change is safe to
/// repeat. A refused request throws [IllegalArgumentException] and changes nothing.
public final class BackupSchedules {
  static final Duration LEASE = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(BackupSchedules.class);
  private static final Duration RETRY_FIRST = Duration.ofMinutes(1);
  private static final Duration RETRY_MAX = Duration.ofHours(1);
  private static final int TEXT_LENGTH_MAX = 8192;
  private static final long PERIOD_MILLIS_MIN = 1000;
  private static final long PERIOD_MILLIS_MAX = TimeUnit.NANOSECONDS.toMillis(Long.MAX_VALUE);

  private final MetaStore meta;
  private final Clock clock;
  private final LongSupplier timestamps;
  private final LogBackupTasks logTasks;
  private final RetentionClock ages;
  private volatile Stored stored;
  private volatile long renewedMillis;

  /// What is durable.
  ///
  /// @param url the schedule's, with its credentials; empty if they are lost
  private record Stored(BackupScheduleRecord record, String url) {}

  /// Loads the schedule from `meta`. `clock` is the one that the `timestamps` follow.
  public BackupSchedules(
      MetaStore meta, Clock clock, LongSupplier timestamps, LogBackupTasks logTasks) {
    this.meta = meta;
    this.clock = clock;
    this.timestamps = timestamps;
    this.logTasks = logTasks;
    this.ages = new RetentionClock(meta, clock, timestamps);
    this.renewedMillis = clock.monotonicMillis();
    var record =
        MetaMessages.read(
            meta, MetaKeys.BACKUP_SCHEDULE, BackupScheduleRecord.getDefaultInstance());
    byte[] url = meta.get(MetaKeys.BACKUP_SCHEDULE_URL);
    var secret = url == null ? "" : new String(url, StandardCharsets.UTF_8);
    this.stored =
        new Stored(
            record, record.getHasCredentials() ? secret : record.getSchedule().getStorageUrl());
  }

  /// The status as of now. Never blocks.
  public ScheduleStatus status() {
    var current = stored;
    return new ScheduleStatus(
        current.record(),
        current.url().isEmpty(),
        isLeased(current.record()),
        logTasks.status(),
        clock.wallMillis());
  }

  /// The latest runs, oldest first. Never blocks.
  public List<JobRecord> runs() {
    var record = stored.record();
    return ScheduleRuns.of(record, isLeased(record), clock.wallMillis());
  }

  /// The schedule without credentials, compared with the digest of a URL; no header. Never blocks.
  public BackupScheduleResponse describe(ByteString urlDigest) {
    var current = stored;
    var response =
        BackupScheduleResponse.newBuilder()
            .putAllFormerRetentionMs(current.record().getFormerRetentionMsMap());
    if (!current.record().hasSchedule()) {
      return response.build();
    }
    byte[] digest = Hashing.sha256().hashString(current.url(), StandardCharsets.UTF_8).asBytes();
    return response
        .setSchedule(current.record().getSchedule())
        .setStorageUrlMatches(
            !current.url().isEmpty() && MessageDigest.isEqual(digest, urlDigest.toByteArray()))
        .setOwnsLog(status().ownsLog())
        .build();
  }

  /// Creates or replaces the schedule, and makes a run due. Other settings cancel the current run.
  public synchronized void set(BackupScheduleInfo wanted) {
    validate(wanted);
    var old = stored.record();
    var url = wanted.getStorageUrl();
    var shown = wanted.toBuilder().setStorageUrl(StorageUrls.withoutCredentials(url)).build();
    var record = old.toBuilder().setSchedule(shown).setChanged(true).clearRetryTs();
    record.setHasCredentials(!shown.getStorageUrl().equals(url));
    if (!StorageUrls.location(url)
        .equals(StorageUrls.location(old.getSchedule().getStorageUrl()))) {
      rememberRetention(old, record);
      forgetBackups(record);
    }
    if (!(shown.equals(old.getSchedule()) && url.equals(stored.url()))) {
      ScheduleRuns.cancel(old, record, clock.wallMillis());
    }
    save(record.build(), url);
    log.atInfo().addKeyValue("storage", StorageUrls.location(url)).log("backup schedule set");
  }

  private void validate(BackupScheduleInfo wanted) {
    checkArgument(!wanted.getStorageUrl().isEmpty(), "a schedule needs a storage URL");
    checkArgument(
        wanted.getStorageUrl().length() + wanted.getKeyFile().length() <= TEXT_LENGTH_MAX,
        "the storage URL and key file path are longer than " + TEXT_LENGTH_MAX + " characters");
    checkArgument(
        wanted.getIntervalMs() >= PERIOD_MILLIS_MIN
            && wanted.getRetentionMs() >= wanted.getIntervalMs()
            && wanted.getRetentionMs() <= PERIOD_MILLIS_MAX,
        "the interval must be at least 1s, and the retention at least the interval");
    checkArgument(wanted.getRateLimit() >= 0, "the rate limit is too high");
    checkArgument(
        Set.of("command", "topology").contains(wanted.getSetBy()),
        "a schedule must be set by a command or a topology");
    var task = logTasks.task().orElse(null);
    if (task != null && !status().ownsLog()) {
      checkArgument(
          task.getKeyFile().equals(wanted.getKeyFile()),
          "the log backup task '%s' has another key file, so no restore could combine it with the scheduled backups; use its key file, or run `cairn log stop`"
              .formatted(task.getName()));
    }
  }

  /// Removes the schedule, unless `setBy` names another owner, and stops the log backup task that
  /// it has started, unless `keepLog`.
  public synchronized void remove(String setBy, boolean keepLog) {
    var old = stored.record();
    if (!old.hasSchedule() || !(setBy.isEmpty() || setBy.equals(old.getSchedule().getSetBy()))) {
      return;
    }
    var record = BackupScheduleRecord.newBuilder().addAllEndedRuns(old.getEndedRunsList());
    rememberRetention(old, record);
    if (!keepLog) {
      record.getProgressBuilder().setOwnLogLocation(old.getProgress().getOwnLogLocation());
    }
    // The lease stays, so that no run of a new schedule overlaps this one.
    ScheduleRuns.cancel(old, record, clock.wallMillis());
    save(record.build(), "");
    log.atInfo().log("backup schedule removed");
    stopOwnLog();
  }

  /// A later schedule at the same location must not delete its backups through a default.
  private static void rememberRetention(
      BackupScheduleRecord old, BackupScheduleRecord.Builder next) {
    next.putAllFormerRetentionMs(old.getFormerRetentionMsMap());
    if (old.hasSchedule()) {
      next.putFormerRetentionMs(
          StorageUrls.location(old.getSchedule().getStorageUrl()),
          old.getSchedule().getRetentionMs());
    }
  }

  private void stopOwnLog() {
    var task = logTasks.task().orElse(null);
    if (task != null
        && task.getStorageUrl().equals(stored.record().getProgress().getOwnLogLocation())) {
      logTasks.stop(task.getStartTs());
    }
  }

  /// Makes a full backup due at once.
  synchronized void requestBackup() {
    checkArgument(
        stored.record().hasSchedule(),
        "the cluster has no backup schedule; set one with `cairn backup schedule set`");
    save(stored.record().toBuilder().setRequestedTs(timestamps.getAsLong()).clearRetryTs());
  }

  /// Whether [#heartbeat] has anything to do for `request`. Never blocks.
  boolean hasWorkFor(BackupScheduleHeartbeatRequest request) {
    return request.getRunId() != 0 || canGrant(request.getStoreId());
  }

  /// Whether a grant would hold a secret. Never blocks.
  boolean hasCredentials() {
    return hasCredentials(logTasks.taskWithCredentials().orElse(null));
  }

  private boolean hasCredentials(@Nullable LogTaskInfo task) {
    return stored.record().getHasCredentials()
        || (task != null && LogBackupTasks.hasCredentials(task));
  }

  /// Grants a run, or renews a run's lease and records its report. The response has no header.
  ///
  /// @param isVerified whether the caller has proved to be the store, and may get credentials
  public synchronized BackupScheduleHeartbeatResponse heartbeat(
      BackupScheduleHeartbeatRequest request, boolean isVerified) {
    followHistory();
    var response = BackupScheduleHeartbeatResponse.newBuilder();
    if (request.getRunId() == 0) {
      if (!canGrant(request.getStoreId())) {
        return response.build();
      }
      var task = logTasks.taskWithCredentials();
      if (!isVerified && hasCredentials(task.orElse(null))) {
        return response.build();
      }
      response.setGrant(grant(request.getStoreId(), task.orElse(null)));
    } else {
      var run = stored.record().getRun();
      if (run.getId() != request.getRunId() || run.getCancelled()) {
        return response.build();
      }
      if (request.hasReport()) {
        record(request.getReport());
      }
    }
    renewedMillis = clock.monotonicMillis();
    return response
        .setLeaseMs(LEASE.toMillis())
        .setHorizonTs(ages.horizon(stored.record().getSchedule().getRetentionMs()))
        .build();
  }

  /// A store that offers itself has ended its last run, so it need not wait for that lease.
  private boolean canGrant(long store) {
    var record = stored.record();
    return record.hasSchedule()
        && (!isLeased(record) || record.getRun().getStoreId() == store)
        && status().isRunDue();
  }

  private boolean isLeased(BackupScheduleRecord record) {
    return record.hasRun() && clock.monotonicMillis() - renewedMillis < LEASE.toMillis();
  }

  private BackupRunGrant grant(long store, @Nullable LogTaskInfo task) {
    long id = timestamps.getAsLong();
    var record = stored.record();
    var grant =
        BackupRunGrant.newBuilder()
            .setRunId(id)
            .setSchedule(record.getSchedule().toBuilder().setStorageUrl(stored.url()))
            .setProgress(record.getProgress())
            .setBackupDue(status().isBackupDue());
    if (task != null) {
      grant.setLogTask(task);
    }
    var next = record.toBuilder();
    ScheduleRuns.abandon(record, next, clock.wallMillis());
    save(
        next.setRun(
            BackupScheduleRecord.Run.newBuilder().setId(id).setStoreId(store).setPhase("start")));
    log.atInfo().addKeyValue("store", store).log("a run of the backup schedule begins");
    return grant.build();
  }

  private void record(BackupRunReport report) {
    var old = stored.record();
    var record = old.toBuilder().setProgress(report.getProgress());
    var run = record.getRunBuilder().setPhase(shorten(report.getPhase()));
    long backupTs = report.getProgress().getLastBackup().getBackupTs();
    if (backupTs > old.getProgress().getLastBackup().getBackupTs()) {
      record.setVerifiedTs(timestamps.getAsLong());
    }
    while (run.getIncidents() < report.getIncidentsCount()) {
      recordFailure(record, report.getIncidents(run.getIncidents()));
      run.setIncidents(run.getIncidents() + 1);
    }
    if (report.getFinished()) {
      finish(record, report.getError());
    }
    if (!record.build().equals(old)) {
      save(record);
    }
  }

  private void finish(BackupScheduleRecord.Builder record, String error) {
    ScheduleRuns.finish(record, shorten(error), clock.wallMillis());
    record.clearRun().clearChanged();
    if (record.getProgress().getLastBackup().getBackupTs() > record.getRequestedTs()) {
      record.clearRequestedTs();
    }
    if (error.isEmpty()) {
      record.clearFailedRuns().clearRetryTs();
      logTasks.forgetRawGapsUpTo(record.getProgress().getRecoverableFromTs());
      log.atInfo()
          .addKeyValue("last_backup", record.getProgress().getLastBackup().getPath())
          .log("a run of the backup schedule has finished");
      return;
    }
    recordFailure(record, error);
    long doubled = RETRY_FIRST.toMillis() << Math.min(record.getFailedRuns(), Short.SIZE);
    long wait =
        Math.min(doubled, Math.min(RETRY_MAX.toMillis(), record.getSchedule().getIntervalMs()));
    record
        .setFailedRuns(record.getFailedRuns() + 1)
        .setRetryTs(record.getFailureTs() + Timestamps.ofMillis(wait));
  }

  private void recordFailure(BackupScheduleRecord.Builder record, String message) {
    record
        .setFailure(shorten(message))
        .setFailureTs(timestamps.getAsLong())
        .setFailures(record.getFailures() + 1);
    log.atWarn()
        .addKeyValue("reason", record.getFailure())
        .log("the backup schedule reports a failure; see `cairn backup schedule status`");
  }

  /// The text may quote files in the storage, and goes to terminals.
  private static String shorten(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX)).replaceAll("\\p{Cc}", "?");
  }

  /// Counts the time that retention needs. After a removal, it stops a log that the cancelled run
  /// was just starting. Call it once a second.
  public synchronized void tick() {
    followHistory();
    if (stored.record().hasSchedule()) {
      ages.tick(stored.record().getSchedule().getRetentionMs());
    } else {
      stopOwnLog();
    }
  }

  /// In a new history, the schedule starts again as it does in a new storage.
  private void followHistory() {
    var history = BackupHistory.current(meta);
    var old = stored.record();
    if (!old.hasSchedule() || old.getProgress().getHistoryId() == history.getId()) {
      return;
    }
    var record = old.toBuilder().setChanged(true).clearRetryTs();
    forgetBackups(record);
    ScheduleRuns.cancel(old, record, clock.wallMillis());
    recordFailure(
        record,
        "a new log and a full backup follow under the id %d, because %s. The earlier backups can still be restored, and this cluster no longer deletes them"
            .formatted(history.getId(), history.getCause()));
    save(record);
  }

  private void forgetBackups(BackupScheduleRecord.Builder record) {
    var progress =
        BackupScheduleProgress.newBuilder()
            .setHistoryId(BackupHistory.current(meta).getId())
            .setOwnLogLocation(record.getProgress().getOwnLogLocation());
    record
        .setProgress(progress)
        .setSetTs(timestamps.getAsLong())
        .clearVerifiedTs()
        .clearFailedRuns();
  }

  private void save(BackupScheduleRecord.Builder changed) {
    var record = changed.build();
    meta.apply(new MetaBatch().put(MetaKeys.BACKUP_SCHEDULE, record.toByteArray()));
    stored = new Stored(record, stored.url());
  }

  private void save(BackupScheduleRecord record, String url) {
    var batch = new MetaBatch().put(MetaKeys.BACKUP_SCHEDULE, record.toByteArray());
    meta.apply(
        record.getHasCredentials()
            ? batch.put(MetaKeys.BACKUP_SCHEDULE_URL, url.getBytes(StandardCharsets.UTF_8))
            : batch.delete(MetaKeys.BACKUP_SCHEDULE_URL));
    stored = new Stored(record, url);
  }
}
