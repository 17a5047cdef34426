package dev.cairn.functions.run;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.cairnpb.FunctionResult;
import org.jspecify.annotations.Nullable;

/// Runs calls at the leaders of their Regions. Thread-safe; no method blocks.
///
/// 1. The waiting calls of one function run as a [CallBatch], on a linearizable snapshot.
/// 2. Their writes and receipts become one log entry, with a digest of what they have read.
/// 3. Each replica applies it only if that data is unchanged. Otherwise the calls run again.
///
/// A Region has one batch at a time, whose entry is valid only in the term and the epoch of its
/// snapshot. So a batch sees the receipts of all entries before its own.
public final class FunctionScheduler {
  private static final long BATCH_NANOS_TARGET = 10_000_000;
  private static final int CONFLICTS_BEFORE_HOLD = 2;
  private static final int CONFLICTS_MAX = 5;
  private static final long REPLICATING_BYTES_MAX = 16L << 20;
  private static final long BACKOFF_MILLIS = 50;
  private static final RegionError POOL_FULL =
      new RegionError.ServerBusy("too many function calls are waiting", BACKOFF_MILLIS);

  private final ReplicatedKv kv;
  private final Loops.Pool pool;
  private final KeyFormat keys;
  private final Clock clock;
  private final Consumer<RuntimeException> onUnexpected;
  private final AtomicLong replicatingBytes = new AtomicLong();
  private final CallQueues queues = new CallQueues();
  private final HeldWrites heldWrites = new HeldWrites();

  public FunctionScheduler(
      ReplicatedKv kv,
      Loops.Pool pool,
      KeyFormat keys,
      Clock clock,
      Consumer<RuntimeException> onUnexpected) {
    this.kv = kv;
    this.pool = pool;
    this.keys = keys;
    this.clock = clock;
    this.onUnexpected = onUnexpected;
  }

  /// Ordinary raw writes should pass through this, so that they cannot starve a call.
  public HeldWrites heldWrites() {
    return heldWrites;
  }

  /// Calls `done` once, on a thread that it must not block. The caller limits the memory of waiting
  /// calls.
  public void submit(
      RegionContext leader, Call call, BooleanSupplier isCancelled, Consumer<CallOutcome> done) {
    if (queues.add(
        new CallQueues.Group(call.name(), leader.unobserved()),
        new CallQueues.Waiting(call, isCancelled, done))) {
      scheduleNext(leader.region());
    }
  }

  private void scheduleNext(long region) {
    if (pool.tryExecute(() -> startNext(region))) {
      return;
    }
    for (var turn = queues.take(region); turn != null; turn = queues.take(region)) {
      turn.calls().forEach(waiting -> waiting.done().accept(new CallOutcome.Refused(POOL_FULL)));
    }
  }

  private void startNext(long region) {
    var turn = queues.take(region);
    if (turn != null) {
      new Execution(turn).read();
    }
  }

  /// One batch, from its first read to its outcomes. Its steps never overlap.
  private final class Execution {
    private final CallQueues.Group group;
    private final long region;
    private final List<CallOutcome> outcomes = new ArrayList<>();
    private List<CallQueues.Waiting> calls;
    private int conflicts;
    private long bytes;

    Execution(CallQueues.Turn turn) {
      this.group = turn.group();
      this.region = group.context().region();
      this.calls = turn.calls();
    }

    void read() {
      kv.read(
          group.context(),
          outcome -> {
            switch (outcome) {
              case ReadOutcome.Refused(var error) -> refuse(error);
              case ReadOutcome.Granted(var view) -> {
                if (!pool.tryExecute(() -> runAndWrite(view))) {
                  refuse(POOL_FULL);
                }
              }
            }
          });
    }

    private void runAndWrite(RegionView view) {
      // A small request can write much, so the limit on requests does not cover this.
      if (replicatingBytes.get() > REPLICATING_BYTES_MAX) {
        refuse(
            new RegionError.ServerBusy(
                "too many writes of functions are replicating", BACKOFF_MILLIS));
        return;
      }
      WriteCommand command;
      try {
        command = run(view);
      } catch (CorruptDataException corrupt) {
        refuse(RegionError.ServerBusy.of(corrupt));
        return;
      } catch (RuntimeException bug) {
        finishAll(
            new CallOutcome.Failed("internal error: " + bug, FunctionResult.getDefaultInstance()));
        onUnexpected.accept(bug);
        return;
      }
      var changed = view.confirm();
      if (changed != null) {
        refuse(changed);
      } else if (command == null) {
        finish(outcomes);
      } else {
        replicatingBytes.addAndGet(bytes);
        kv.write(group.context().fencedBy(view), command, this::onWritten);
      }
    }

    private @Nullable WriteCommand run(RegionView view) {
      long start = clock.monotonicNanos();
      outcomes.clear();
      try (var snapshot = view.snapshot()) {
        var batch = new CallBatch(view, snapshot, keys, clock.wallMillis());
        for (var waiting : calls) {
          outcomes.add(
              waiting.isCancelled().getAsBoolean()
                  ? new CallOutcome.Refused(new RegionError.StaleCommand())
                  : batch.run(waiting.call()));
          if (batch.isFull() || clock.monotonicNanos() - start > BATCH_NANOS_TARGET) {
            break;
          }
        }
        keepFirst(outcomes.size());
        bytes = batch.bytes();
        return batch.toCommand();
      }
    }

    private void onWritten(WriteOutcome outcome) {
      replicatingBytes.addAndGet(-bytes);
      switch (outcome) {
        case WriteOutcome.Refused(RegionError.EntryTooLarge _) when calls.size() > 1 -> {
          keepFirst(calls.size() / 2);
          read();
        }
        case WriteOutcome.Refused(var error) -> refuse(error);
        case WriteOutcome.Swapped(var applied, _) when !applied -> onConflict();
        case WriteOutcome.Swapped _, WriteOutcome.Applied _ -> finish(outcomes);
      }
    }

    private void onConflict() {
      if (++conflicts == CONFLICTS_BEFORE_HOLD) {
        heldWrites.hold(region);
      }
      if (conflicts < CONFLICTS_MAX) {
        read();
      } else {
        refuse(
            new RegionError.ServerBusy(
                "other writes keep changing the keys that the function reads", BACKOFF_MILLIS));
      }
    }

    private void keepFirst(int count) {
      queues.putBack(group, calls.subList(count, calls.size()));
      calls = calls.subList(0, count);
    }

    private void refuse(RegionError error) {
      finishAll(new CallOutcome.Refused(error));
    }

    private void finishAll(CallOutcome outcome) {
      finish(Collections.nCopies(calls.size(), outcome));
    }

    private void finish(List<CallOutcome> results) {
      heldWrites.release(region);
      scheduleNext(region);
      for (int i = 0; i < calls.size(); i++) {
        calls.get(i).done().accept(results.get(i));
      }
    }
  }
}
