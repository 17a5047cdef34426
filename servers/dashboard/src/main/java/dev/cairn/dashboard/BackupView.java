package dev.cairn.dashboard;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.LogTaskState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskStatusResponse;
import org.jspecify.annotations.Nullable;

/// The backup schedule, the log backup task, the running full backups and the GC state.
/// Thread-safe.
final class BackupView implements DashboardView {
  static final String PAUSED = "paused";

  /// A full backup is known to PD only by its GC barrier, whose id starts with this.
  private static final String FULL_BACKUP_PREFIX = "full-backup-";

  private static final String WINDOW_NOTE =
      "To restore to one of these times, you also need a full backup taken before it and after the"
          + " log's start or its last truncation.";

  private final LeaderState leader;
  private final long termStartNanos;

  record Backup(
      ScheduleJson schedule,
      List<LogTask> logTasks,
      List<FullBackup> fullBackups,
      List<GcJson> gc) {}

  /// @param storage without credentials
  /// @param window null until the first checkpoint
  record LogTask(
      String name,
      String state,
      String storage,
      long startTime,
      long checkpointTime,
      long lagMillis,
      boolean lagging,
      @Nullable String error,
      @Nullable Window window,
      List<LogStore> stores) {}

  /// The time that the log covers.
  record Window(long from, long to, String note) {}

  /// The checkpoint is null until the store reports one to this PD leader.
  record LogStore(
      String id, @Nullable Long checkpointTime, @Nullable Long lagMillis, @Nullable String error) {}

  /// A backup that is running, or has failed and can be resumed until `expiresAt`.
  record FullBackup(String name, long backupTime, @Nullable Long expiresAt) {}

  BackupView(LeaderState leader) {
    this.leader = leader;
    this.termStartNanos = leader.clock().monotonicNanos();
  }

  @Override
  public Backup answer(ViewRequest request) {
    long now = leader.clock().wallMillis();
    var termAge = Duration.ofNanos(leader.clock().monotonicNanos() - termStartNanos);
    var lifeTime =
        leader.driver().inspect(scheduling -> scheduling.settings().schedule().gcLifeTime());
    var status = leader.logTasks().status();
    var states = leader.gc().recentStates();
    var global = leader.gc().recentGlobalBarriers();
    var fullBackups =
        Stream.concat(global.stream(), states.stream().flatMap(state -> state.barriers().stream()))
            .filter(barrier -> barrier.id().startsWith(FULL_BACKUP_PREFIX))
            .map(barrier -> GcJson.Barrier.of(barrier, now))
            .map(barrier -> new FullBackup(barrier.name(), barrier.time(), barrier.expiresAt()));
    return new Backup(
        ScheduleJson.of(leader.backupSchedule().get(), now, request),
        status.hasTask() ? List.of(logTask(status, now, request)) : List.of(),
        fullBackups.toList(),
        states.stream().map(state -> GcJson.of(state, global, lifeTime, now, termAge)).toList());
  }

  static LogTask logTask(LogTaskStatusResponse status, long nowMillis, ViewRequest request) {
    var task = status.getTask();
    long start = Timestamps.physicalMillis(task.getStartTs());
    long checkpoint = Timestamps.physicalMillis(task.getCheckpoint());
    long lag = Math.max(0, nowMillis - checkpoint);

    return new LogTask(
        task.getName(),
        LogTaskState.of(task, status.getStoresList()),
        task.getStorageUrl(),
        start,
        checkpoint,
        lag,
        LogTaskState.isLagging(task, lag),
        error(task.getError(), request),
        task.getCheckpoint() > task.getStartTs()
            ? new Window(start, checkpoint, WINDOW_NOTE)
            : null,
        status.getStoresList().stream().map(store -> logStore(store, nowMillis, request)).toList());
  }

  private static LogStore logStore(LogStoreStatus store, long nowMillis, ViewRequest request) {
    var checkpoint = GcJson.millisIfSet(store.getCheckpoint());
    return new LogStore(
        Long.toUnsignedString(store.getStoreId()),
        checkpoint,
        checkpoint == null ? null : Math.max(0, nowMillis - checkpoint),
        error(LogTaskState.problem(store), request));
  }

  private static @Nullable String error(String text, ViewRequest request) {
    return text.isEmpty() ? null : request.reported(text);
  }
}
