package dev.cairn.backup.log;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store's part of the log backup: follows the task in PD, reports checkpoints and serves
/// force flushes. Thread-safe.
public final class LogBackupWorker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LogBackupWorker.class);
  private static final String PAUSED = "the log backup task is paused";
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);
  private static final int SCAN_THREADS = 2;
  private static final int QUEUE_MAX = 256;

  private final Dependencies deps;
  private final Loop loop;
  private final Loops.Pool flushPool;
  private final Loops.Pool scanPool;
  private final LogSession.Threads threads;
  private final SharedCall<Optional<LogTask>> heartbeats;
  private final DeletionWatches deletions = new DeletionWatches();
  private final LogBackupStats stats = new LogBackupStats();
  private final Set<CompletableFuture<List<FlushResult>>> requests = ConcurrentHashMap.newKeySet();
  private volatile Consumer<List<RegionCheckpoint>> flushListener = _ -> {};
  private volatile List<RegionCheckpoint> checkpoints = List.of();
  private volatile @Nullable LogSession session;
  private volatile boolean mayHaveTask = true;
  private volatile boolean closed;

  // Thread: the loop.
  private long taskStartTs;
  private List<RegionCheckpoint> unreported = List.of();
  private RawGapReport raw = RawGapReport.NONE;
  private String fatalError = "";

  /// What the worker uses.
  ///
  /// @param locks shared with all transactional reads and writes
  /// @param storages opens a task's storage; may block
  /// @param onFatal receives a bug on one of the worker's threads
  public record Dependencies(
      Store store,
      ConcurrencyManager locks,
      RawFormat format,
      LogTaskGateway pd,
      Function<StorageConfig, ExternalStorage> storages,
      Env env,
      Supplier<LogBackupLimits> limits,
      Consumer<Throwable> onFatal) {}

  public LogBackupWorker(Dependencies deps) {
    this.deps = deps;
    var loops = deps.env().loops();
    var name = "store-" + deps.store().id() + "-backup";
    this.loop = loops.open(name, deps.onFatal());
    this.flushPool = loops.pool(name + "-flush", 1, QUEUE_MAX, deps.onFatal());
    this.scanPool = loops.pool(name + "-scan", SCAN_THREADS, QUEUE_MAX, deps.onFatal());
    this.threads = new LogSession.Threads(loop, executor(flushPool), executor(scanPool));
    this.heartbeats = new SharedCall<>(loop, this::sendHeartbeat);
  }

  private static Executor executor(Loops.Pool pool) {
    return task -> {
      if (!pool.tryExecute(task)) {
        throw new RejectedExecutionException("the log backup's threads are busy or stopped");
      }
    };
  }

  public void start() {
    loop.execute(() -> {
      var _ = Periodic.poll(loop, HEARTBEAT_INTERVAL, heartbeats::request);
    });
  }

  private CompletableFuture<Optional<LogTask>> sendHeartbeat() {
    var sent = unreported;
    var sentRaw = raw;
    var fatal = fatalError;
    var running = session;
    var error = running == null ? fatal : running.error();
    var report =
        new LogReport(
            deps.store().id(),
            taskStartTs,
            FlushWriter.byRange(sent),
            sentRaw,
            error,
            !fatal.isEmpty(),
            running != null && running.hasWritten(),
            running == null ? "" : running.blocker());
    return deps.pd()
        .heartbeat(report)
        .thenComposeAsync(
            task -> {
              if (unreported.equals(sent)) {
                unreported = List.of();
              }
              if (raw.equals(sentRaw)) {
                raw = raw.withoutGap();
              }
              if (!fatal.isEmpty()) {
                fatalError = "";
              }
              return follow(task.orElse(null)).thenApply(_ -> task);
            },
            loop::execute);
  }

  /// Starts or ends the session, as the task in PD requires.
  private CompletableFuture<?> follow(@Nullable LogTask task) {
    mayHaveTask = task != null;
    if (task == null || task.startTs() != taskStartTs) {
      endSession("the log backup task was stopped", true);
      taskStartTs = task == null ? 0 : task.startTs();
      unreported = List.of();
      raw = RawGapReport.NONE;
      fatalError = "";
    }
    var running = session;
    if (task == null || task.paused()) {
      endSession(PAUSED, true);
    } else if (running != null && running.task().storage().equals(task.storage())) {
      running.update(task);
    } else if (fatalError.isEmpty()) {
      // The task can be paused and resumed with another URL between two heartbeats.
      endSession("the log backup task has a new storage URL", false);
      return CompletableFuture.completedFuture(task.storage())
          .thenApplyAsync(deps.storages(), threads.flush())
          .handleAsync(
              (storage, failure) -> {
                if (failure != null) {
                  onFatal(LogSession.describe(failure));
                } else {
                  startSession(task, storage);
                }
                return task;
              },
              loop::execute);
    }
    return CompletableFuture.completedFuture(0);
  }

  private void startSession(LogTask task, ExternalStorage storage) {
    if (closed) {
      storage.close();
      return;
    }
    log.atInfo()
        .addKeyValue("task", task.name())
        .addKeyValue("storage", task.storage().redactedUrl())
        .addKeyValue("checkpoint", task.checkpoint())
        .log("log backup started");
    var started = new LogSession(deps, threads, task, storage, stats, new SessionListener());
    session = started;
    started.start();
  }

  /// `idle` is for [FlushResult#idle].
  private void endSession(String reason, boolean idle) {
    var running = session;
    if (running != null) {
      session = null;
      checkpoints = List.of();
      running.close(reason, idle);
      deletions.onSessionEnded();
      log.atInfo()
          .addKeyValue("task", running.task().name())
          .addKeyValue("reason", reason)
          .log("log backup ended");
    }
  }

  private void onFatal(String error) {
    log.atError()
        .addKeyValue("reason", error)
        .log(
            "log backup cannot continue and is paused; fix the cause, then run 'cairn log resume'");
    endSession(error, false);
    fatalError = error;
    var _ = heartbeats.request();
  }

  private final class SessionListener implements LogSession.Listener {
    @Override
    public CompletableFuture<?> onFlushed(FlushWriter.Content content) {
      deletions.onFlushed(content.changes());
      checkpoints = List.copyOf(content.checkpoints());
      unreported = checkpoints;
      raw = raw.plus(content);
      flushListener.accept(checkpoints);
      return heartbeats.request();
    }

    @Override
    public void onFatal(String error) {
      LogBackupWorker.this.onFatal(error);
    }

    @Override
    public void onDisowned(String reason) {
      endSession(reason, true);
    }
  }

  /// Flushes everything that was applied before this call in the Regions that this store leads.
  ///
  /// The result has one element for the task, or none if there is no task. It always completes: on
  /// a timeout with a failure that says how far the flush has come, which then continues.
  /// Cancelling the future frees all that was kept for the caller.
  public CompletableFuture<List<FlushResult>> forceFlush() {
    return forceFlush(deps.limits().get().forceFlushWaits());
  }

  /// The same, but waits for a running flush whatever the settings say.
  public CompletableFuture<List<FlushResult>> forceFlushWaiting() {
    return forceFlush(true);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // Compared by identity.
  private CompletableFuture<List<FlushResult>> forceFlush(boolean waits) {
    stats.forceFlushes.incrementAndGet();
    var request = new CompletableFuture<List<FlushResult>>();
    requests.add(request);
    var _ = request.whenComplete((_, _) -> requests.remove(request));
    if (closed) {
      request.complete(failure("", "the store is stopping"));
    } else {
      loop.execute(() -> onForceFlush(request, waits));
    }
    return request;
  }

  private void onForceFlush(CompletableFuture<List<FlushResult>> request, boolean waits) {
    var timeout = deps.limits().get().forceFlushTimeout();
    var timer = loop.schedule(timeout, () -> onTimeout(request, timeout));
    var _ =
        request.whenComplete((_, _) ->
            loop.execute(() -> {
              timer.cancel();
              var running = session;
              if (running != null) {
                running.waiters().remove(request);
              }
            }));
    var running = session;
    if (running != null) {
      enqueue(running, request, waits);
      return;
    }
    // A task may have been started or resumed since the last heartbeat.
    var _ =
        heartbeats
            .request()
            .whenComplete((task, failure) -> {
              var started = session;
              if (failure != null) {
                request.complete(
                    failure(
                        "",
                        "cannot get the log backup task from PD: " + LogSession.describe(failure)));
              } else if (task.isEmpty()) {
                request.complete(List.of());
              } else if (started == null) {
                boolean idle = fatalError.isEmpty();
                var error = idle ? PAUSED : fatalError;
                request.complete(List.of(new FlushResult(task.get().name(), false, error, idle)));
              } else {
                enqueue(started, request, waits);
              }
            });
  }

  private void enqueue(
      LogSession running, CompletableFuture<List<FlushResult>> request, boolean waits) {
    if (running.isFlushing() && !waits) {
      request.complete(running.waiters().failure("task is flushing"));
    } else {
      running.waiters().add(request);
      running.advance();
    }
  }

  private void onTimeout(CompletableFuture<List<FlushResult>> request, Duration timeout) {
    var running = session;
    var prefix = "force flush timed out after " + DurationText.of(timeout) + " while ";
    request.complete(
        running == null
            ? failure("", prefix + "waiting for PD")
            : running.waiters().failure(prefix + running.describeProgress()));
  }

  private static List<FlushResult> failure(String task, String error) {
    return List.of(new FlushResult(task, false, error));
  }

  /// Whether a task is running on this store.
  public boolean isRunning() {
    return session != null;
  }

  /// False once PD has answered that there is no task, not even a paused one.
  boolean mayHaveTask() {
    return mayHaveTask;
  }

  /// The checkpoints of the last flush.
  public List<RegionCheckpoint> checkpoints() {
    return checkpoints;
  }

  /// Calls `listener` with the checkpoints of each flush, before its force flushes return. It must
  /// not block.
  public void onFlush(Consumer<List<RegionCheckpoint>> listener) {
    flushListener = listener;
  }

  /// Runs one of two actions on the loop, depending on whether the Region's changes are buffered.
  void checkSubscribed(Region region, Runnable ifSubscribed, Runnable otherwise) {
    loop.execute(() -> {
      var running = session;
      (running != null && running.isSubscribed(region) ? ifSubscribed : otherwise).run();
    });
  }

  /// The start ts of the running task, or 0.
  long runningTask() {
    var running = session;
    return running == null ? 0 : running.taskStartTs();
  }

  /// See [LogSession#recordDestroyed].
  CompletableFuture<?> recordDestroyed(KeyRange range) {
    var running = session;
    return running == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("the log backup task is not running"))
        : running.recordDestroyed(range);
  }

  DeletionWatches deletions() {
    return deletions;
  }

  public LogBackupStats stats() {
    return stats;
  }

  /// Stops without a flush. Call it before the store is closed.
  @Override
  public void close() {
    closed = true;
    loop.execute(() -> endSession("the store is stopping", false));
    loop.close();
    List.copyOf(requests)
        .forEach(request -> request.complete(failure("", "the store is stopping")));
    scanPool.close();
    flushPool.close();
  }
}
