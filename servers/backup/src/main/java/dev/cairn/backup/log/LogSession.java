package dev.cairn.backup.log;

import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.history.OtherHistoryException;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.flow.BufferQuota;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One uninterrupted run of a task on a store: decides when to flush, and takes each flush through
/// its steps. At most one flush runs at a time.
///
/// Thread: the worker's loop.
final class LogSession implements Subscriptions.Scanner {
  private static final Logger log = LoggerFactory.getLogger(LogSession.class);

  /// The interval of stamps, which is the precision of a point in time for raw data.
  private static final Duration TICK = Duration.ofMillis(250);

  /// The precision of a point in time for PD's definitions.
  private static final Duration DEFINITIONS_INTERVAL = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /// The task is paused once storage has failed for this long without a successful flush.
  private static final Duration FAILING_MAX = Duration.ofMinutes(5);

  private final LogBackupWorker.Dependencies deps;
  private final Threads threads;
  private final Listener listener;
  private final LogBackupStats stats;
  private final ExternalStorage storage;
  private final StampClock stamps;
  private final BufferQuota quota;
  private final Subscriptions subscriptions;
  private final CheckpointResolver resolver;
  private final FlushWriter writer;
  private final FlushWaiters waiters;
  private final DefinitionRecorder definitions;
  private final BreakCheck breaks;
  private final long taskStartTs;
  private LogTask task;
  private State state = State.STARTING;
  private int unreadyRegions;
  private long nextFlushNanos;
  private long busySinceNanos;
  private long retryNanos;
  private long failingSinceNanos;
  private String error = "";

  private enum State {
    STARTING("checking the storage"),
    IDLE("waiting to flush"),
    RESOLVING("computing checkpoints"),
    UPLOADING("writing to the storage"),
    CLOSED("stopped");

    private final String description;

    State(String description) {
      this.description = description;
    }
  }

  /// The worker's threads.
  record Threads(Loop loop, Executor flush, Executor scan) {}

  /// Receives the session's results, on the loop.
  interface Listener {
    /// A flush is durable. The future completes once PD was told, or could not be.
    CompletableFuture<?> onFlushed(FlushWriter.Content content);

    /// The task must be paused; the listener closes the session.
    void onFatal(String error);

    /// PD has ended or stopped the task; the listener closes the session.
    void onDisowned(String reason);
  }

  /// A flush's content, frozen when every Region that the store led was ready or not.
  private record Frozen(FlushWriter.Content content, boolean isComplete) {}

  /// @param storage is closed with the session
  LogSession(
      LogBackupWorker.Dependencies deps,
      Threads threads,
      LogTask task,
      ExternalStorage storage,
      LogBackupStats stats,
      Listener listener) {
    this.deps = deps;
    this.threads = threads;
    this.task = task;
    this.storage = storage;
    this.stats = stats;
    this.listener = listener;
    this.stamps = new StampClock(threads.loop(), deps.pd());
    this.quota = new BufferQuota(() -> deps.limits().get().memoryBytes());
    var context =
        new Subscription.Context(new ChangeDecoder(deps.format()), stamps, quota, this::onDropped);
    this.subscriptions = new Subscriptions(deps.store(), context, this);
    this.resolver =
        new CheckpointResolver(deps.store(), deps.locks(), deps.format(), threads.flush());
    this.writer = new FlushWriter(storage, task, deps.store().id(), deps.pd());
    this.definitions = new DefinitionRecorder(deps.pd(), threads, writer, task.checkpoint());
    this.taskStartTs = task.startTs();
    this.breaks = new BreakCheck(writer, taskStartTs);
    this.waiters = new FlushWaiters(task.name());
    this.retryNanos = now();
    this.busySinceNanos = now();
    this.nextFlushNanos = now() + task.flushInterval().toNanos();
  }

  void start() {
    deps.store().addObserver(subscriptions, threads.loop());
    var _ =
        stamps
            .tick()
            .thenAcceptAsync(writer::checkStorage, threads.flush())
            .whenCompleteAsync(
                (_, failure) -> {
                  if (state == State.STARTING) {
                    state = State.IDLE;
                    if (failure != null) {
                      // Only a flush ends the error, and the interval may be long.
                      nextFlushNanos = now();
                      onFailure(failure);
                    }
                    tick();
                    pollDefinitions();
                  }
                },
                threads.loop()::execute);
  }

  /// Takes PD's newer view of the same task.
  void update(LogTask newer) {
    task = newer;
  }

  LogTask task() {
    return task;
  }

  /// Any thread.
  long taskStartTs() {
    return taskStartTs;
  }

  /// The last failure since the last successful flush, or empty.
  String error() {
    return error;
  }

  /// Whether the storage has accepted a write of this session.
  boolean hasWritten() {
    return writer.hasWritten();
  }

  /// What keeps the checkpoint from advancing although nothing has failed, or empty.
  String blocker() {
    for (var region : subscriptions.ledRegions()) {
      if (region.flashback() != 0) {
        return "region %d is in a flashback that was prepared at TSO %s and is not finished"
            .formatted(region.id(), Long.toUnsignedString(region.flashback()));
      }
    }
    var timeout = deps.limits().get().forceFlushTimeout();
    return state != State.IDLE && now() - busySinceNanos > timeout.toNanos()
        ? "it has been " + state.description + " for more than " + DurationText.of(timeout)
        : "";
  }

  boolean isSubscribed(Region region) {
    return subscriptions.isReady(region);
  }

  FlushWaiters waiters() {
    return waiters;
  }

  boolean isFlushing() {
    return state == State.RESOLVING || state == State.UPLOADING;
  }

  /// How far a pending force flush has come.
  String describeProgress() {
    return "%s; %d regions wait for their initial scan, %d bytes are buffered%s"
        .formatted(
            state.description,
            unreadyRegions,
            quota.used(),
            error.isEmpty() ? "" : "; last error: " + error);
  }

  private void tick() {
    if (state == State.CLOSED) {
      return;
    }
    // After a failure, the next successful tick dates the changes.
    var _ = stamps.tick();
    advance();
    stats.bufferedBytes.set(quota.used());
    stats.waiters.set(waiters.size());
    threads.loop().schedule(TICK, this::tick);
  }

  /// Ignores a failure, which the next flush meets too.
  private void pollDefinitions() {
    if (state != State.CLOSED) {
      var _ =
          definitions
              .sync()
              .whenComplete(
                  (_, _) -> threads.loop().schedule(DEFINITIONS_INTERVAL, this::pollDefinitions));
    }
  }

  /// Writes to the log that a range has just been destroyed. Any thread.
  CompletableFuture<?> recordDestroyed(KeyRange range) {
    return deps.pd()
        .timestamp()
        .thenAcceptAsync(ts -> writer.write(new DestroyedRange(range, ts), ts), threads.flush());
  }

  /// Subscribes to new Regions and starts a flush if one is due.
  void advance() {
    if (state == State.STARTING || state == State.CLOSED) {
      return;
    }
    unreadyRegions = subscriptions.refreshIfNeeded();
    if (now() - retryNanos >= 0) {
      subscriptions.subscribe();
    }
    flushIfDue();
  }

  private void flushIfDue() {
    boolean isDue =
        now() - retryNanos >= 0
            && (now() - nextFlushNanos >= 0
                || subscriptions.hasScanWithCheckpoint()
                || quota.needsFlush(subscriptions.scanningBytes()));
    if (state == State.IDLE && (isDue || (waiters.needFlush() && unreadyRegions == 0))) {
      flush();
    }
  }

  private void flush() {
    state = State.RESOLVING;
    busySinceNanos = now();
    waiters.onFlushStarted();
    nextFlushNanos = now() + task.flushInterval().toNanos();
    Executor onLoop = threads.loop()::execute;
    var _ =
        stamps
            .tick()
            .thenCompose(now ->
                resolver
                    .resolve(subscriptions.ready(), deps.pd().damagedTxns(), now)
                    .thenCombine(definitions.sync(), (checkpoints, _) -> checkpoints))
            .thenComposeAsync(this::freezeAndUpload, onLoop)
            .thenComposeAsync(this::onDurable, onLoop)
            .whenCompleteAsync(this::onFlushEnded, onLoop);
  }

  /// The buffers are taken after the checkpoints are computed, so they hold all that those cover.
  private CompletableFuture<Frozen> freezeAndUpload(List<RegionCheckpoint> checkpoints) {
    if (state == State.CLOSED) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    state = State.UPLOADING;
    unreadyRegions = subscriptions.refresh();
    var content = subscriptions.freeze(checkpoints);
    boolean isComplete = unreadyRegions == 0;
    return stamps
        .tick()
        .thenCombineAsync(
            deps.pd().breaksAfter(task.checkpoint()),
            (flushTs, listed) -> {
              var allowed = breaks.apply(content, listed, flushTs);
              stats.flushedBytes.addAndGet(writer.write(allowed, flushTs, fileBytes()));
              return new Frozen(allowed, isComplete);
            },
            threads.flush());
  }

  private CompletableFuture<Frozen> onDurable(Frozen frozen) {
    if (state == State.CLOSED) {
      return CompletableFuture.completedFuture(frozen);
    }
    subscriptions.onFlushed(frozen.content());
    stats.flushes.incrementAndGet();
    // Flushes can succeed while a scan keeps failing.
    if (frozen.isComplete()) {
      error = "";
    }
    return listener.onFlushed(frozen.content()).handle((_, _) -> frozen);
  }

  private void onFlushEnded(Frozen frozen, @Nullable Throwable failure) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.IDLE;
    if (failure == null) {
      // A Region may have had no leader when the content was frozen, as just after a split.
      waiters.onFlushed(frozen.isComplete() && subscriptions.allScansAreDurable());
    } else {
      waiters.onFlushFailed(describe(failure));
      nextFlushNanos = now();
      onFailure(failure);
    }
    advance();
  }

  @Override
  public CompletableFuture<Optional<InitialScan.Result>> scan(Subscription subscription) {
    Executor onLoop = threads.loop()::execute;
    return subscription
        .started()
        .thenComposeAsync(
            start ->
                start.isEmpty()
                    ? CompletableFuture.completedFuture(Optional.<InitialScan.Result>empty())
                    : scan(subscription, start.get()),
            onLoop)
        .handleAsync(
            (result, failure) -> {
              if (failure != null) {
                onFailure(failure);
                return Optional.empty();
              }
              result.ifPresent(_ -> stats.scans.incrementAndGet());
              return result;
            },
            onLoop);
  }

  private CompletableFuture<Optional<InitialScan.Result>> scan(
      Subscription subscription, Subscription.Start start) {
    var scanned = task;
    return stamps
        .tick()
        .thenCombineAsync(
            deps.pd().breaksAfter(task.checkpoint()),
            (_, listed) ->
                UnlistedFiles.writeAllOrNone(
                    storage,
                    target ->
                        new InitialScan(target, deps.format(), scanned, deps.store().id())
                            .run(subscription, start, listed, fileBytes())),
            threads.scan());
  }

  /// Files are encoded outside the quota, since a flush must run when it is used up.
  private int fileBytes() {
    return RecordFile.targetBytes(deps.limits().get().memoryBytes());
  }

  @Override
  public CompletableFuture<Optional<RegionCheckpoint>> resolve(Region region) {
    return stamps
        .tick()
        .thenCompose(now -> resolver.resolve(region, now))
        .handleAsync(
            (resolved, failure) -> {
              if (failure != null) {
                onFailure(failure);
                return Optional.empty();
              }
              return resolved;
            },
            threads.loop()::execute);
  }

  @Override
  public void onAbandoned(long region) {
    waiters.failAll(
        "region %d left this store before its changes were recorded; flush its new leader"
            .formatted(region),
        false);
  }

  @Override
  public void onIdle() {
    unreadyRegions = subscriptions.refresh();
    flushIfDue();
  }

  /// Thread: an apply worker.
  private void onDropped(String reason) {
    threads.loop().execute(subscriptions::onDropped);
    log.atWarn()
        .addKeyValue("reason", reason)
        .log("log backup cannot buffer a change; the region will be scanned again");
  }

  private void onFailure(Throwable failure) {
    if (state == State.CLOSED) {
      return;
    }
    var cause = unwrap(failure);
    stats.failures.incrementAndGet();
    retryNanos = now() + RETRY_DELAY.toNanos();
    if (error.isEmpty()) {
      failingSinceNanos = now();
      log.atWarn()
          .addKeyValue("task", task.name())
          .addKeyValue("reason", describe(cause))
          .log("log backup failed; retrying");
    }
    error = describe(cause);
    if (cause instanceof OtherHistoryException) {
      listener.onDisowned(error);
    } else if (cause instanceof FatalTaskException
        || now() - failingSinceNanos > FAILING_MAX.toNanos()) {
      listener.onFatal(error);
    }
  }

  private static Throwable unwrap(Throwable failure) {
    var cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  static String describe(Throwable failure) {
    var cause = unwrap(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private long now() {
    return deps.env().clock().monotonicNanos();
  }

  /// Drops the buffers and fails all force flushes with `reason`.
  void close(String reason, boolean idle) {
    state = State.CLOSED;
    deps.store().removeObserver(subscriptions);
    subscriptions.close();
    waiters.failAll(reason, idle);
    stats.bufferedBytes.set(0);
    stats.waiters.set(0);
    var _ = CompletableFuture.runAsync(storage::close, threads.flush());
  }
}
