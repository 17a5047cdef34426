package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.server.admission.Admission;
import java.util.function.Consumer;

/// Admits transactional writes within the store's memory quota, and holds what their handlers
/// share.
///
/// @param pool runs commands that scan a whole Region for locks
/// @param guard rejects timestamps ahead of PD
record TxnWriting(
    TxnScheduler transactions,
    Admission admission,
    TxnRules rules,
    Loops.Pool pool,
    MaxTsGuard guard) {
  /// An admitted request.
  interface Work<R> {
    /// Starts the work. `done` must be called exactly once.
    void begin(Consumer<TxnOutcome<R>> done);
  }

  /// Runs `work` if `bytes` fit into the quota; otherwise completes with ServerIsBusy.
  <R> void enter(long bytes, Work<R> work, Consumer<TxnOutcome<R>> done) {
    if (!admission.tryEnter(bytes)) {
      done.accept(new TxnOutcome.Refused<>(admission.busy()));
      return;
    }
    work.begin(outcome -> {
      admission.leave(bytes);
      done.accept(outcome);
    });
  }
}
