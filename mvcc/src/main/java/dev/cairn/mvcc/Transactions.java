package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.Workspace;
import dev.cairn.mvcc.command.WriteDown;
import dev.cairn.mvcc.flow.Latches;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.flow.NewestReads;
import dev.cairn.mvcc.flow.PessimisticLocks;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.NewestRecords;
import dev.cairn.mvcc.read.Versions;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Schedules transactional write commands: acquires their latches, runs them and replicates their
/// changes. See [dev.cairn.mvcc] for the full path. One per store.
///
/// A command runs on the calling thread if its latches are free and this store leads the Region,
/// and otherwise on the pool. Both read only the cache; after a miss it reruns on the disk pool.
///
/// Thread-safe.
public final class Transactions {
  private static final long BUSY_BACKOFF_MILLIS = 50;

  private final ReplicatedKv kv;
  private final Clock clock;
  private final Loops.Pool pool;
  private final Loops.Pool diskPool;
  private final Loop timers;
  private final Latches latches = new Latches();
  private final LockWaits waits;
  private final PessimisticLocks pessimistic;
  private final MemoryLocks memory;
  private final NewestReads newestReads;
  private final NewestRecords newestRecords;

  /// The scheduler's dependencies.
  ///
  /// @param pool runs commands that had to wait
  /// @param diskPool runs commands after a cache miss
  /// @param timers runs lock wait timeouts, and tasks that the full pool rejects
  /// @param memory shared with all readers
  /// @param newest shared with all readers, and notified of writes to the engine
  /// @param pessimistic limits on in-memory pessimistic locks
  /// @param lookout detects deadlocks across stores
  /// @param timestamps gets a new timestamp from PD on each call
  public record Parts(
      ReplicatedKv kv,
      Clock clock,
      Loops.Pool pool,
      Loops.Pool diskPool,
      Loop timers,
      MemoryLocks memory,
      NewestRecords newest,
      PessimisticLocks.Limits pessimistic,
      LockWaits.Lookout lookout,
      Supplier<CompletionStage<Long>> timestamps) {}

  public Transactions(Parts parts) {
    this.kv = parts.kv();
    this.clock = parts.clock();
    this.pool = parts.pool();
    this.diskPool = parts.diskPool();
    this.timers = parts.timers();
    this.waits = new LockWaits(parts.timers(), parts.clock(), parts.lookout());
    this.pessimistic = new PessimisticLocks(parts.clock(), parts.pessimistic());
    this.memory = parts.memory();
    this.newestRecords = parts.newest();
    this.newestReads = new NewestReads(memory, parts.timestamps());
  }

  /// Runs a command. `done` is called once, on the caller's thread or a store thread, and must not
  /// block.
  public <R> void execute(RegionContext context, Command<R> command, Consumer<TxnOutcome<R>> done) {
    new Run<>(context, command, done).begin();
  }

  /// See [ReplicatedKv#redirect].
  public @Nullable RegionError redirect(long region) {
    return kv.redirect(region);
  }

  public NewestRecords newest() {
    return newestRecords;
  }

  /// The in-memory pessimistic locks.
  public PessimisticLocks pessimistic() {
    return pessimistic;
  }

  /// The current lock waits.
  public List<LockWaits.Edge> waiting() {
    return waits.edges();
  }

  /// Aborts the first waiter of a cycle that the cross-store deadlock detector found.
  public void refuse(List<LockWaits.Edge> circle) {
    waits.refuse(circle);
  }

  /// Proposes a Region's in-memory pessimistic locks before a leader transfer, split or merge. Then
  /// runs `change`, even if the proposal failed.
  public void beforeChange(long region, Runnable change) {
    var remaining = pessimistic.close(region);
    if (remaining == null) {
      change.run();
      return;
    }
    var context = new RegionContext(region, 0, 0, new Epoch(0, remaining.version()), 0, false);
    later(() -> execute(context, new WriteDown(remaining.keys()), _ -> change.run()));
  }

  /// Runs a task on another thread. Admission control at the entry point bounds their number.
  void later(Runnable work) {
    if (!pool.tryExecute(work)) {
      timers.execute(work);
    }
  }

  /// The in-memory state of one Region, as a command sees it.
  private final class Known implements Workspace.Memory {
    private final RegionView view;

    Known(RegionView view) {
      this.view = view;
    }

    @Override
    public @Nullable Lock lock(Key key) {
      return pessimistic.at(view, key);
    }

    @Override
    public boolean isUntouchedSince(Key key, long timestamp) {
      return newestRecords.areOlder(key, timestamp);
    }

    @Override
    public @Nullable KeyError checkSafePoint(Key key, long timestamp) {
      return SafePointCheck.key(view, key, timestamp);
    }
  }

  /// One command in progress.
  private final class Run<R> {
    private final RegionContext context;
    private final Command<R> command;
    private final Consumer<TxnOutcome<R>> done;
    private final MemoryLocks.Holding held = memory.hold();
    private final long patientUntil;
    private Latches.@Nullable Ticket ticket;
    private boolean answered;

    Run(RegionContext context, Command<R> command, Consumer<TxnOutcome<R>> done) {
      this.context = context;
      this.command = command;
      this.done = done;
      this.patientUntil = clock.monotonicNanos() + command.patienceMillis() * 1_000_000;
    }

    void begin() {
      latches.acquire(command.keys(), this::latched);
    }

    /// Queues for the latches immediately, so that woken waiters keep their order.
    private void beginAgain() {
      latches.acquire(command.keys(), mine -> later(() -> latched(mine)));
    }

    private void latched(Latches.Ticket mine) {
      ticket = mine;
      kv.read(context, this::admitted);
    }

    private void admitted(ReadOutcome outcome) {
      switch (outcome) {
        case ReadOutcome.Refused(var error) -> refuse(error);
        case ReadOutcome.Granted(var view) -> {
          if (!command.choosesTimestamp() || newestReads.areKnown(view)) {
            run(view);
          } else {
            newestReads.learn(view, this::learned);
          }
        }
      }
    }

    private void learned(boolean isKnown) {
      if (isKnown) {
        later(() -> kv.read(context, this::admitted));
      } else {
        refuse(
            new RegionError.ServerBusy(
                "max_ts not synced after a leader or epoch change: no timestamp from PD",
                BUSY_BACKOFF_MILLIS));
      }
    }

    private void run(RegionView view) {
      for (Key key : command.keys()) {
        if (!view.region().range().contains(key)) {
          refuse(new RegionError.KeyNotInRegion(key, view.region()));
          return;
        }
      }
      try {
        run(view, view.cachedReads());
      } catch (CacheMissException _) {
        // The command keeps its latches and starts over.
        held.close();
        if (!diskPool.tryExecute(() -> run(view, view.reads()))) {
          refuse(new RegionError.ServerBusy("disk read queue is full", BUSY_BACKOFF_MILLIS));
        }
      }
    }

    private void run(RegionView view, Reads reads) {
      try (var versions = new Versions(reads)) {
        var work = new Workspace(versions, memory, held, new Known(view));
        R answer = carryOut(work);
        var changed = view.confirm();
        var obstacle = work.obstacle();
        long patience = patientUntil - clock.monotonicNanos();
        if (changed != null) {
          refuse(changed);
        } else if (obstacle != null && patience > 0) {
          await(obstacle, Duration.ofNanos(patience), answer);
        } else if (work.mutations().isEmpty()
            && pessimistic.tryChange(view, work.changed(), work.pessimistic())) {
          finish(new TxnOutcome.Answered<>(answer), work.released());
        } else {
          work.writePessimistic();
          write(view, work, answer);
        }
      } catch (RecordException unreadable) {
        var changed = view.confirm();
        if (changed != null) {
          // The Region's data was being deleted.
          refuse(changed);
        } else {
          finish(
              new TxnOutcome.Answered<>(
                  command.refused(KeyErrors.abort(String.valueOf(unreadable.getMessage())))),
              List.of());
        }
      }
    }

    /// Releases the latches if the command throws, so that a bug cannot block its keys forever.
    private R carryOut(Workspace work) {
      boolean ended = false;
      try {
        R answer = command.run(work);
        ended = true;
        return answer;
      } catch (CacheMissException miss) {
        ended = true;
        throw miss;
      } finally {
        if (!ended) {
          leave();
        }
      }
    }

    private void write(RegionView view, Workspace work, R answer) {
      boolean isPipelined = command.mayBeLost() && pessimistic.arePipelined(view);
      var resting = context.restingOn(view);
      kv.write(
          isPipelined ? resting.unobserved() : resting,
          new WriteCommand.Mutate(work.mutations(), command.flashback()),
          new WriteListener() {
            @Override
            public void proposed() {
              if (isPipelined) {
                // The latches stay held until apply, so the next command sees the locks.
                answer(new TxnOutcome.Answered<>(answer));
              }
            }

            @Override
            public void accept(WriteOutcome outcome) {
              written(outcome, view, work, answer);
            }
          });
    }

    private void written(WriteOutcome outcome, RegionView view, Workspace work, R answer) {
      if (outcome instanceof WriteOutcome.Refused(var error)) {
        // If the write was applied anyway, this store has lost leadership, which invalidates its
        // in-memory locks.
        refuse(error);
      } else {
        var _ = pessimistic.tryChange(view, work.changed(), Map.of());
        finish(new TxnOutcome.Answered<>(answer), work.released());
      }
    }

    /// Registers the waiter before releasing the latches, so that it cannot miss the lock's
    /// release.
    private void await(LockWaits.Edge obstacle, Duration patience, R refusal) {
      waits.await(
          obstacle,
          patience,
          () -> {
            unblocked();
            beginAgain();
          },
          circle -> {
            unblocked();
            done.accept(
                new TxnOutcome.Answered<>(
                    circle.isEmpty() ? refusal : command.refused(KeyErrors.deadlock(circle))));
          });
      leave();
    }

    private void unblocked() {
      var stages = context.stages();
      if (stages != null) {
        stages.unblocked();
      }
    }

    private void refuse(RegionError error) {
      finish(new TxnOutcome.Refused<>(error), List.of());
    }

    private void finish(TxnOutcome<R> outcome, List<Key> released) {
      leave();
      waits.released(released);
      answer(outcome);
    }

    /// Needs no lock: a write reports its outcome on the proposing thread, or after the proposal.
    private void answer(TxnOutcome<R> outcome) {
      if (!answered) {
        answered = true;
        done.accept(outcome);
      }
    }

    private void leave() {
      held.close();
      var mine = ticket;
      if (mine == null) {
        return;
      }
      ticket = null;
      for (var next : latches.release(mine)) {
        later(next::run);
      }
    }
  }
}
