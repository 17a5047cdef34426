package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.Command;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.RequestPriority;
import dev.cairn.server.admission.WriteQueueLimit;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Admits transactional writes within the store's memory quota and queue limit, and holds what
/// their handlers share.
///
/// @param pool runs commands that scan a whole Region for locks
/// @param guard rejects timestamps ahead of PD
record TxnWriteAdmission(
    TxnScheduler transactions,
    MemoryQuota quota,
    WriteQueueLimit queue,
    TxnRules rules,
    Loops.Pool pool,
    MaxTsGuard guard,
    FormatGate format) {
  /// An admitted request.
  interface Work<R> {
    /// Starts the work. `done` must be called exactly once.
    void begin(Consumer<TxnOutcome<R>> done);
  }

  /// Returns an error message if the command needs a format above the target level.
  @Nullable String validateFormat(Command<?> command) {
    return command.createsSharedLock() && !format.target().includes(FormatLevel.LEVEL_2)
        ? "shared locks need format level 2, but the cluster is at level "
            + format.active()
            + "; upgrade all members and release any hold (see cairn ctl format-level)"
        : null;
  }

  /// Runs `work` for a command if the format level, the queue limit and the quota allow it;
  /// otherwise completes with ServerIsBusy.
  ///
  /// @param addsLocks false for a command that only finishes or keeps a transaction's locks. It
  ///   passes the queue limit, since a rejection would block their keys for longer.
  <R> void admitCommand(
      Context context,
      Command<R> command,
      boolean addsLocks,
      long bytes,
      Work<R> work,
      Consumer<TxnOutcome<R>> done) {
    if (command.createsSharedLock() && !format.allows(FormatLevel.LEVEL_2)) {
      done.accept(new TxnOutcome.Refused<>(RegionError.ServerBusy.awaiting(FormatLevel.LEVEL_2)));
      return;
    }
    long region = context.getRegionId();
    var busy = addsLocks ? queue.check(region, RequestPriority.of(context)) : null;
    if (busy != null) {
      done.accept(new TxnOutcome.Refused<>(busy));
    } else if (command.waitTimeoutMillis() > 0) {
      // Lock waiters are no load on the store. If they counted, they could keep the lock's holder
      // out.
      admit(bytes, work, done);
    } else {
      admit(bytes, finished -> runCounted(region, work, finished), done);
    }
  }

  private <R> void runCounted(long region, Work<R> work, Consumer<TxnOutcome<R>> done) {
    queue.onStarted(region);
    work.begin(outcome -> {
      queue.onFinished(region);
      done.accept(outcome);
    });
  }

  /// Runs `work` if `bytes` fit into the quota; otherwise completes with ServerIsBusy.
  <R> void admit(long bytes, Work<R> work, Consumer<TxnOutcome<R>> done) {
    if (!quota.tryAcquireWrite(bytes)) {
      done.accept(new TxnOutcome.Refused<>(quota.busyError()));
      return;
    }
    work.begin(outcome -> {
      quota.releaseWrite(bytes);
      done.accept(outcome);
    });
  }
}
