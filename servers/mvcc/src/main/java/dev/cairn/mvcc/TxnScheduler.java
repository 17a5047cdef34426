package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.MaxTsNotSyncedException;
import dev.cairn.mvcc.command.MvccTxn;
import dev.cairn.mvcc.command.PersistPessimisticLocks;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.concurrency.BoundedTso;
import dev.cairn.mvcc.concurrency.Latches;
import dev.cairn.mvcc.concurrency.MaxTsSync;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Schedules transactional write commands: acquires their latches, runs them and replicates their
/// changes. See [dev.cairn.mvcc] for the full path. One per store.
///
/// A command runs on the calling thread if its latches are free and this store leads the Region,
/// and otherwise on the pool. Both read only the cache; after a miss it reruns on the disk pool.
///
/// Thread-safe.
public final class TxnScheduler {
  private static final long BUSY_BACKOFF_MILLIS = 50;

  private final ReplicatedKv kv;
  private final Clock clock;
  private final Loops.Pool pool;
  private final Loops.Pool diskPool;
  private final Loop timers;
  private final Latches latches = new Latches();
  private final LongAdder shedLockWaits = new LongAdder();
  private final WaiterManager waiterManager;
  private final PessimisticLockTable pessimisticLocks;
  private final ConcurrencyManager concurrencyManager;
  private final MaxTsSync maxTsSync;
  private final LatestWriteCache latestWriteCache;

  /// The scheduler's dependencies.
  ///
  /// @param pool runs commands that had to wait
  /// @param diskPool runs commands after a cache miss
  /// @param timers runs lock wait timeouts, and tasks that the full pool rejects
  /// @param concurrencyManager shared with all readers
  /// @param latestWrites shared with all readers, and notified of writes to the engine
  /// @param pessimisticLocks limits on in-memory pessimistic locks
  /// @param deadlockDetector detects deadlocks across stores
  /// @param tso gets a new timestamp from PD on each call
  public record Dependencies(
      ReplicatedKv kv,
      Clock clock,
      Loops.Pool pool,
      Loops.Pool diskPool,
      Loop timers,
      ConcurrencyManager concurrencyManager,
      LatestWriteCache latestWrites,
      PessimisticLockTable.Limits pessimisticLocks,
      WaiterManager.DeadlockListener deadlockDetector,
      Supplier<CompletionStage<Long>> tso) {}

  public TxnScheduler(Dependencies dependencies) {
    this.kv = dependencies.kv();
    this.clock = dependencies.clock();
    this.pool = dependencies.pool();
    this.diskPool = dependencies.diskPool();
    this.timers = dependencies.timers();
    this.waiterManager =
        new WaiterManager(
            dependencies.timers(), dependencies.clock(), dependencies.deadlockDetector());
    this.pessimisticLocks =
        new PessimisticLockTable(dependencies.clock(), dependencies.pessimisticLocks());
    this.concurrencyManager = dependencies.concurrencyManager();
    this.latestWriteCache = dependencies.latestWrites();
    this.maxTsSync = new MaxTsSync(concurrencyManager, new BoundedTso(timers, dependencies.tso()));
  }

  /// Runs a command. `done` is called once, on the caller's thread or a store thread, and must not
  /// block.
  public <R> void execute(RegionContext context, Command<R> command, Consumer<TxnOutcome<R>> done) {
    new CommandTask<>(context, command, done).acquireLatches();
  }

  /// See [ReplicatedKv#redirect].
  public @Nullable RegionError redirect(long region) {
    return kv.redirect(region);
  }

  /// The loop for the timeouts of transactional requests.
  public Loop timers() {
    return timers;
  }

  public LatestWriteCache latestWrites() {
    return latestWriteCache;
  }

  /// The in-memory pessimistic locks.
  public PessimisticLockTable pessimisticLocks() {
    return pessimisticLocks;
  }

  /// The number of commands in progress, except those that wait for a lock.
  public int pendingCommands() {
    return latches.commandCount();
  }

  /// The current lock waits.
  public List<WaiterManager.Edge> lockWaits() {
    return waiterManager.edges();
  }

  /// The number of requests that were refused because too many others waited for their key.
  public long shedLockWaits() {
    return shedLockWaits.sum();
  }

  /// Aborts the first waiter of a cycle that the cross-store deadlock detector found.
  public void reject(List<WaiterManager.Edge> cycle) {
    waiterManager.abortDeadlocked(cycle);
  }

  /// Proposes a Region's in-memory pessimistic locks before a leader transfer, split or merge. Then
  /// runs `change`, even if the proposal failed.
  public void persistLocksBefore(long region, Runnable change) {
    var remaining = pessimisticLocks.suspend(region);
    if (remaining == null) {
      change.run();
      return;
    }
    var context = new RegionContext(region, 0, 0, new Epoch(0, remaining.version()), 0, false);
    executeAsync(
        () -> execute(context, new PersistPessimisticLocks(remaining.keys()), _ -> change.run()));
  }

  /// Runs a task that does not block once `delay` has passed.
  public void runAfter(Duration delay, Runnable task) {
    timers.schedule(delay, task);
  }

  /// Runs a task on another thread. Admission control at the entry point bounds their number.
  void executeAsync(Runnable txn) {
    if (!pool.tryExecute(txn)) {
      timers.execute(txn);
    }
  }

  /// The in-memory state of one Region, as a command sees it.
  private final class RegionMemoryState implements MvccTxn.MemoryState {
    private final RegionView view;
    private final boolean wasMaxTsSynced;

    RegionMemoryState(RegionView view, boolean wasMaxTsSynced) {
      this.view = view;
      this.wasMaxTsSynced = wasMaxTsSynced;
    }

    @Override
    public boolean isMaxTsReliable() {
      return wasMaxTsSynced && concurrencyManager.isMaxTsConfirmed();
    }

    @Override
    public @Nullable Lock lock(Key key) {
      return pessimisticLocks.get(view, key);
    }

    @Override
    public boolean hasNoWriteSince(Key key, long timestamp) {
      return latestWriteCache.hasNoWriteSince(key, timestamp);
    }

    @Override
    public long latestWriteTs(Key key) {
      return latestWriteCache.latestWriteTs(key);
    }

    @Override
    public @Nullable KeyError checkSafePoint(Key key, long timestamp) {
      return SafePointCheck.key(view, key, timestamp);
    }
  }

  /// One command in progress.
  private final class CommandTask<R> implements WaiterManager.Request {
    private final RegionContext context;
    private final Command<R> command;
    private final Consumer<TxnOutcome<R>> done;
    private final ConcurrencyManager.LockGuard lockGuard = concurrencyManager.newLockGuard();
    private final long waitDeadlineNanos;
    private Latches.@Nullable Ticket ticket;

    /// The key in whose queue it has the turn.
    private @Nullable Key wokenFor;

    private boolean responded;
    private boolean hasTriedMaxTsSync;

    /// Set before the command reads max_ts: a sync that ends later does not cover what it has read.
    private boolean isMaxTsSynced;

    CommandTask(RegionContext context, Command<R> command, Consumer<TxnOutcome<R>> done) {
      this.context = context;
      this.command = command;
      this.done = done;
      this.waitDeadlineNanos = clock.monotonicNanos() + command.waitTimeoutMillis() * 1_000_000;
    }

    void acquireLatches() {
      var keys = command.keys();
      if (command.waitTimeoutMillis() == 0
          || !waiterManager.tryJoin(keys, command::waitFor, this)) {
        latches.acquire(keys, this::onLatchesAcquired);
      }
    }

    private void onLatchesAcquired(Latches.Ticket acquired) {
      ticket = acquired;
      kv.read(context, this::onReadOutcome);
    }

    private void onReadOutcome(ReadOutcome outcome) {
      switch (outcome) {
        case ReadOutcome.Refused(var error) -> reject(error);
        case ReadOutcome.Granted(var view) -> {
          isMaxTsSynced = command.needsMaxTsSync() && maxTsSync.isSynced(view);
          if (!command.needsMaxTsSync() || isMaxTsSynced || hasTriedMaxTsSync) {
            run(view);
          } else {
            hasTriedMaxTsSync = true;
            maxTsSync.sync(view, () -> executeAsync(() -> kv.read(context, this::onReadOutcome)));
          }
        }
      }
    }

    private void run(RegionView view) {
      for (Key key : command.keys()) {
        if (!view.region().range().contains(key)) {
          reject(new RegionError.KeyNotInRegion(key, view.region()));
          return;
        }
      }
      try {
        run(view, RegionView::cachedReads);
      } catch (CacheMissException _) {
        // The command keeps its latches and starts over.
        lockGuard.close();
        if (!diskPool.tryExecute(() -> runFromDisk(view))) {
          reject(new RegionError.ServerBusy("disk read queue is full", BUSY_BACKOFF_MILLIS));
        }
      }
    }

    /// The disk pool survives an exception, so the request needs a response.
    private void runFromDisk(RegionView view) {
      try {
        run(view, RegionView::reads);
      } catch (RuntimeException bug) {
        reject(new RegionError.Undetermined("internal error: " + bug));
        throw bug;
      }
    }

    private void run(RegionView view, Function<RegionView, Reads> reads) {
      var memory = RequestMemory.of(context);
      try (var reader = new MvccReader(reads.apply(memory.meter(view)))) {
        var memoryState = new RegionMemoryState(view, isMaxTsSynced);
        var txn =
            new MvccTxn(
                reader, concurrencyManager, lockGuard, memoryState, memory, kv.entryBytesMax());
        R response = runCommand(txn);
        var viewError = view.confirm();
        if (viewError != null) {
          reject(viewError);
        } else if (txn.mutations().isEmpty() && shouldWait(txn)) {
          waitForLock(txn);
        } else if (txn.mutations().isEmpty()
            && pessimisticLocks.tryUpdate(view, txn.changedLockKeys(), txn.pessimisticLocks())) {
          finish(new TxnOutcome.Completed<>(response), txn.releasedKeys());
        } else {
          txn.persistPessimisticLocks();
          write(view, txn, response);
        }
      } catch (MaxTsNotSyncedException notSynced) {
        reject(
            new RegionError.ServerBusy(
                String.valueOf(notSynced.getMessage()), BUSY_BACKOFF_MILLIS));
      } catch (CorruptDataException corrupt) {
        reject(RegionError.ServerBusy.of(corrupt));
      } catch (RequestRefusedException refused) {
        if (refused.error() instanceof RegionError.ResponseTooLarge(_, long limit)) {
          var response = command.errorResponse(KeyErrors.responseTooLarge(limit));
          finish(new TxnOutcome.Completed<>(response), List.of());
        } else {
          reject(refused.error());
        }
      } catch (RecordException unreadable) {
        var viewError = view.confirm();
        if (viewError != null) {
          // The Region's data was being deleted.
          reject(viewError);
        } else {
          var error = KeyErrors.damaged(unreadable);
          finish(new TxnOutcome.Completed<>(command.errorResponse(error)), List.of());
        }
      }
    }

    /// Releases the latches if the command throws, so that a bug cannot block its keys forever.
    private R runCommand(MvccTxn txn) {
      boolean ended = false;
      try {
        R response = command.run(txn);
        ended = true;
        return response;
      } catch (CacheMissException
          | CorruptDataException
          | RequestRefusedException
          | MaxTsNotSyncedException handledByCaller) {
        ended = true;
        throw handledByCaller;
      } finally {
        if (!ended) {
          releaseLatches();
        }
      }
    }

    private void write(RegionView view, MvccTxn txn, R response) {
      boolean isPipelined =
          command.canBePipelined() && txn.lockWait() == null && pessimisticLocks.isPipelined(view);
      var allowedUsage = command.writesValues() ? DiskUsage.NORMAL : DiskUsage.ALMOST_FULL;
      var guardedContext = context.fencedBy(view).allowing(allowedUsage);
      kv.write(
          isPipelined ? guardedContext.unobserved() : guardedContext,
          new WriteCommand.Mutate(txn.mutations(), command.flashback()),
          new WriteListener() {
            @Override
            public void proposed() {
              if (isPipelined) {
                // The latches stay held until apply, so the next command sees the locks.
                respond(new TxnOutcome.Completed<>(response));
              }
            }

            @Override
            public void accept(WriteOutcome outcome) {
              onWriteOutcome(outcome, view, txn, response);
            }
          });
    }

    private void onWriteOutcome(WriteOutcome outcome, RegionView view, MvccTxn txn, R response) {
      if (outcome instanceof WriteOutcome.Refused(var error)) {
        // If the write was applied anyway, this store has lost leadership, which invalidates its
        // in-memory locks.
        reject(error);
      } else {
        var _ = pessimisticLocks.tryUpdate(view, txn.changedLockKeys(), Map.of());
        if (shouldWait(txn)) {
          // The write has made a shared lock shrink-only.
          waitForLock(txn);
        } else {
          finish(new TxnOutcome.Completed<>(response), txn.releasedKeys());
        }
      }
    }

    private boolean shouldWait(MvccTxn txn) {
      return txn.lockWait() != null && waitDeadlineNanos - clock.monotonicNanos() > 0;
    }

    /// Registers the waiter before releasing the latches, so that it cannot miss the lock's
    /// release.
    private void waitForLock(MvccTxn txn) {
      var wait = Invariant.present(txn.lockWait(), "the lock to wait for");
      if (wokenFor != null && !wokenFor.equals(wait.key())) {
        waiterManager.wakeNext(wokenFor);
      }
      RequestMemory.of(context).endRun();
      waiterManager.await(wait, this);
      releaseLatches();
    }

    @Override
    public long waitDeadlineNanos() {
      return waitDeadlineNanos;
    }

    @Override
    public boolean isLastWait() {
      return command.isLastWait();
    }

    @Override
    public boolean canBeShed() {
      return command.canBeShed();
    }

    /// Passes the requests that arrived during the holder's commit, which would take the lock.
    @Override
    public void onWakeUp(Key key) {
      recordLockWaitEnd();
      wokenFor = key;
      latches.acquireWithPriority(
          command.keys(), acquired -> executeAsync(() -> onLatchesAcquired(acquired)));
    }

    @Override
    public void onTimeout(LockInfo lock) {
      failWait(KeyError.newBuilder().setLocked(lock).build());
    }

    @Override
    public void onShed() {
      shedLockWaits.increment();
      failWait(KeyErrors.lockQueueTooLong());
    }

    @Override
    public void onDeadlock(List<WaiterManager.Edge> cycle) {
      failWait(KeyErrors.deadlock(cycle));
    }

    private void failWait(KeyError error) {
      recordLockWaitEnd();
      done.accept(new TxnOutcome.Completed<>(command.errorResponse(error)));
    }

    private void recordLockWaitEnd() {
      var stages = context.stages();
      if (stages != null) {
        stages.unblocked();
      }
    }

    private void reject(RegionError error) {
      finish(new TxnOutcome.Refused<>(error), List.of());
    }

    private void finish(TxnOutcome<R> outcome, List<Key> released) {
      waiterManager.onReleased(released);
      if (command.cancelsWaitsOf() != 0) {
        waiterManager.cancelWaits(command.cancelsWaitsOf(), command.keys());
      }
      if (wokenFor != null
          && !(outcome instanceof TxnOutcome.Completed<R>(var response)
              && command.keepsTurn(response))) {
        waiterManager.wakeNext(wokenFor);
      }
      releaseLatches();
      respond(outcome);
    }

    /// Needs no lock: a write reports its outcome on the proposing thread, or after the proposal.
    private void respond(TxnOutcome<R> outcome) {
      if (!responded) {
        responded = true;
        done.accept(outcome);
      }
    }

    private void releaseLatches() {
      lockGuard.close();
      var acquired = ticket;
      if (acquired == null) {
        return;
      }
      ticket = null;
      for (var next : latches.release(acquired)) {
        executeAsync(next::run);
      }
    }
  }
}
