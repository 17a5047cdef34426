package dev.cairn.pd.feature.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.cairnpb.StartLogTaskRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the cluster's log backup task, of which there is at most one, during a PD leader's term.
///
/// The task holds a global GC barrier at its checkpoint. The two are separate writes, ordered so
/// that the barrier is never ahead of the stored task; [#tick] completes what a leader change
/// interrupted.
///
/// Thread-safe. The synchronized methods may block on PD's Raft log. Every change is safe to
/// repeat. A refused request throws [IllegalArgumentException] and changes nothing.
public final class LogBackupTasks {
  /// The stored error of a task that was recovered from saved metadata, so it must not change.
  private static final String CREDENTIALS_MISSING =
      "saved metadata has no storage credentials; give them with `cairn log resume --storage URL`";

  private static final Logger log = LoggerFactory.getLogger(LogBackupTasks.class);

  private final MetaStore meta;
  private final Clock clock;
  private final GcStateManager gc;
  private final LongSupplier timestamps;
  private volatile @Nullable Current current;
  private volatile Set<Long> damagedTxns = Set.of();

  /// `task` is always durable.
  private record Current(LogTaskInfo task, TaskProgress progress) {}

  /// Loads the task from `meta`. `timestamps` allocates fresh timestamps.
  public LogBackupTasks(MetaStore meta, Clock clock, GcStateManager gc, LongSupplier timestamps) {
    this.meta = meta;
    this.clock = clock;
    this.gc = gc;
    this.timestamps = timestamps;
    byte[] stored = meta.get(MetaKeys.LOG_BACKUP_TASK);
    if (stored != null) {
      var task = decode(stored);
      current = new Current(task, new TaskProgress(clock, task.getCheckpoint()));
    }
  }

  /// Starts a task. GC is held at its start ts when this returns.
  ///
  /// A request for the paused task and its location replaces the flush interval and the URL, and so
  /// the credentials.
  public synchronized void start(StartLogTaskRequest request) {
    var wanted = TaskDefinitions.validate(request, timestamps.getAsLong());
    var existing = current;
    if (existing != null) {
      var task = existing.task();
      if (task.getPaused() && TaskDefinitions.hasSameLocation(request, task)) {
        var changed =
            task.toBuilder()
                .setStorageUrl(request.getStorageUrl())
                .setFlushIntervalMs(wanted.getFlushIntervalMs());
        if (task.getError().equals(CREDENTIALS_MISSING)) {
          changed.clearError();
        }
        save(changed.build(), existing.progress());
        logChange(task, "log backup task has a new storage URL");
        return;
      }
      if (TaskDefinitions.isRepeat(request, task)) {
        return;
      }
      throw new IllegalArgumentException(
          "the cluster already has the log backup task '%s'; stop it first"
              .formatted(existing.task().getName()));
    }
    var refusal = holdGc(wanted.getStartTs());
    if (refusal.isPresent()) {
      throw new IllegalArgumentException("GC has passed the start ts: " + refusal.get());
    }
    save(wanted, new TaskProgress(clock, wanted.getStartTs()));
    logChange(wanted, "log backup task started");
  }

  /// Pauses the task that started at `startTs`. It keeps holding GC.
  public synchronized void pause(long startTs) {
    var found = require(startTs);
    if (!found.task().getPaused()) {
      save(found.task().toBuilder().setPaused(true).build(), found.progress());
      logChange(found.task(), "log backup task paused");
    }
  }

  /// Resumes the task from its checkpoint, and clears its error.
  public synchronized void resume(long startTs) {
    var found = require(startTs);
    if (found.task().getEnded() || found.task().getError().equals(CREDENTIALS_MISSING)) {
      throw new IllegalArgumentException(found.task().getError());
    }
    if (found.task().getPaused()) {
      var refusal = holdGc(found.task().getCheckpoint());
      if (refusal.isPresent()) {
        throw new IllegalArgumentException(gcPassedCheckpoint(refusal.get()));
      }
      found.progress().clearErrors();
      save(found.task().toBuilder().setPaused(false).clearError().build(), found.progress());
      logChange(found.task(), "log backup task resumed");
    }
  }

  /// Removes the task and releases GC. Does nothing if there is no task.
  public synchronized void stop(long startTs) {
    if (current != null) {
      var task = require(startTs).task();
      meta.apply(new MetaBatch().delete(MetaKeys.LOG_BACKUP_TASK));
      current = null;
      logChange(task, "log backup task stopped");
    }
    gc.deleteGlobalBarrier(GcStateManager.LOG_BACKUP);
  }

  /// The task without credentials, if there is one. Never blocks.
  public Optional<LogTaskInfo> task() {
    return Optional.ofNullable(current).map(found -> TaskDefinitions.redact(found.task()));
  }

  /// The task as only a verified store may get it, if there is one. Never blocks.
  Optional<LogTaskInfo> taskWithCredentials() {
    return Optional.ofNullable(current).map(Current::task);
  }

  /// The task without credentials and the stores' reports; no header. Never blocks.
  public LogTaskStatusResponse status() {
    var found = current;
    return found == null
        ? LogTaskStatusResponse.getDefaultInstance()
        : LogTaskStatusResponse.newBuilder()
            .setTask(TaskDefinitions.redact(found.task()))
            .addAllStores(found.progress().stores())
            .build();
  }

  /// Whether [#heartbeat] may block for this report.
  static boolean mayBlock(LogTaskHeartbeatRequest report) {
    return report.getFatal() || report.getCheckpointsCount() > 0 || report.hasRawGap();
  }

  /// Whether the URL of `task` may hold a secret.
  static boolean hasCredentials(LogTaskInfo task) {
    return !TaskDefinitions.withoutCredentials(task).equals(task);
  }

  /// Records a store's report, unless it is about another task. Returns the task, with its
  /// credentials unless it is paused.
  public Optional<LogTaskInfo> heartbeat(LogTaskHeartbeatRequest report) {
    var found = current;
    if (found != null && found.task().getStartTs() == report.getTaskStartTs()) {
      if (mayBlock(report)) {
        apply(report);
      }
      found.progress().recordStore(report);
    }
    return Optional.ofNullable(current)
        .map(Current::task)
        .map(task -> task.getPaused() ? TaskDefinitions.withoutCredentials(task) : task)
        .map(task -> task.toBuilder().addAllDamagedTxns(damagedTxns).build());
  }

  /// Whether a store has flushed since the last call without advancing its checkpoint, as when a
  /// lock holds it. Never blocks.
  boolean takeHeldFlush() {
    var found = current;
    return found != null && found.progress().takeHeldFlush();
  }

  /// Has the stores record the locks of these transactions as lost versions, and pass them.
  void setDamagedTxns(Set<Long> startTimestamps) {
    damagedTxns = startTimestamps;
  }

  /// Forgets the gaps of raw data that have ended by `timestamp`.
  synchronized void forgetRawGapsUpTo(long timestamp) {
    var found = current;
    if (found == null) {
      return;
    }
    var kept =
        found.task().getRawGapsList().stream().filter(gap -> gap.getToTs() > timestamp).toList();
    if (kept.size() < found.task().getRawGapsCount()) {
      save(found.task().toBuilder().clearRawGaps().addAllRawGaps(kept).build(), found.progress());
    }
  }

  /// Brings the GC barrier in line with the task. Call it periodically.
  public synchronized void tick() {
    var found = current;
    if (found != null && found.task().getEnded() && !found.task().getPaused()) {
      // Release 0.4 could store an ended task as resumed.
      end(BackupHistory.current(meta).getCause(), new MetaBatch());
    }
    if (found == null || found.task().getEnded()) {
      gc.deleteGlobalBarrier(GcStateManager.LOG_BACKUP);
    } else {
      holdGc(found.task().getCheckpoint()).ifPresent(reason -> fail(gcPassedCheckpoint(reason)));
    }
  }

  private synchronized void apply(LogTaskHeartbeatRequest report) {
    var found = current;
    if (found == null || found.task().getStartTs() != report.getTaskStartTs()) {
      return;
    }
    long checkpoint = found.progress().advance(report.getCheckpointsList());
    var task =
        found.task().toBuilder()
            .setCheckpoint(Math.max(checkpoint, found.task().getCheckpoint()))
            .setHasRawData(found.task().getHasRawData() || report.getHasRawData());
    if (report.hasRawGap()) {
      task.clearRawGaps()
          .addAllRawGaps(RawGapList.with(found.task().getRawGapsList(), report.getRawGap()));
    }
    if (!task.build().equals(found.task())) {
      save(task.build(), found.progress());
      tick();
    }
    if (report.getFatal()) {
      fail("store " + report.getStoreId() + ": " + TaskProgress.errorOf(report));
    }
  }

  /// Pauses the task. The first error is kept.
  private void fail(String error) {
    var found = current;
    if (found != null && found.task().getError().isEmpty()) {
      save(found.task().toBuilder().setPaused(true).setError(error).build(), found.progress());
      log.atError()
          .addKeyValue("task", found.task().getName())
          .addKeyValue("reason", error)
          .log("log backup task failed and is paused; fix the cause and run `cairn log resume`");
    }
  }

  /// Puts the barrier at `timestamp`. Returns the reason if GC has passed it.
  private Optional<String> holdGc(long timestamp) {
    if (!gc.globalBarriers()
        .contains(new GcBarrier(GcStateManager.LOG_BACKUP, GcBarrier.FOREVER, timestamp))) {
      try {
        gc.setGlobalBarrier(GcStateManager.LOG_BACKUP, timestamp, GcBarrier.FOREVER);
      } catch (IllegalArgumentException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    return Optional.empty();
  }

  private static String gcPassedCheckpoint(String reason) {
    return "the task's GC barrier was removed and GC has passed its checkpoint ("
        + reason
        + "); stop the task, start a new one and take a full backup";
  }

  private Current require(long startTs) {
    var found = current;
    if (found == null || found.task().getStartTs() != startTs) {
      throw new IllegalArgumentException(
          "there is no log backup task with the start ts " + Long.toUnsignedString(startTs));
    }
    return found;
  }

  private void save(LogTaskInfo task, TaskProgress progress) {
    meta.apply(new MetaBatch().put(MetaKeys.LOG_BACKUP_TASK, task.toByteArray()));
    current = new Current(task, progress);
  }

  /// Ends the task, if there is one, in one write with `batch`.
  synchronized void end(String cause, MetaBatch batch) {
    putEnded(meta, cause, batch);
    meta.apply(batch);
    var found = current;
    if (found != null) {
      current = new Current(ended(found.task(), cause), found.progress());
    }
  }

  /// Adds to `batch` the end of the stored task, if there is one.
  static void putEnded(MetaView meta, String cause, MetaBatch batch) {
    byte[] stored = meta.get(MetaKeys.LOG_BACKUP_TASK);
    if (stored != null) {
      batch.put(MetaKeys.LOG_BACKUP_TASK, ended(decode(stored), cause).toByteArray());
    }
  }

  private static LogTaskInfo ended(LogTaskInfo task, String cause) {
    var error =
        "the log cannot continue, because %s; stop the task, start a new one and take a full backup"
            .formatted(cause);
    return task.toBuilder().setPaused(true).setEnded(true).setError(error).build();
  }

  /// The `stored` record as it may leave PD. A task that loses its credentials is paused.
  public static byte[] exported(byte[] stored) {
    var task = decode(stored);
    if (!hasCredentials(task)) {
      return stored;
    }
    return TaskDefinitions.withoutCredentials(task).toBuilder()
        .setPaused(true)
        .setError(CREDENTIALS_MISSING)
        .build()
        .toByteArray();
  }

  private static LogTaskInfo decode(byte[] stored) {
    try {
      return LogTaskInfo.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.FILE_CORRUPT, "corrupt log backup task in PD metadata", e);
    }
  }

  private static void logChange(LogTaskInfo task, String message) {
    log.atInfo()
        .addKeyValue("task", task.getName())
        .addKeyValue("storage", TaskDefinitions.redact(task).getStorageUrl())
        .addKeyValue("checkpoint", task.getCheckpoint())
        .log(message);
  }
}
