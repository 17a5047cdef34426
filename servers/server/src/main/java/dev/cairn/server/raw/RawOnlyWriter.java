package dev.cairn.server.raw;

import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.mvcc.concurrency.TxnValueLatch;
import dev.cairn.server.handler.ReadExecutor;
import java.util.function.Consumer;

/// Runs a raw write that could change values of transactions: it takes the latch, makes a
/// [RawOnlyPlan] on a snapshot, and writes that in the snapshot's term. So no such value can appear
/// in between, and the log gets only ordinary mutations. Thread-safe.
record RawOnlyWriter(ReadExecutor reads, TxnValueLatch latch) {
  /// `target` must address the leader.
  void write(RegionContext target, WriteCommand command, Consumer<RawWriteResult> done) {
    Consumer<RawWriteResult> releasing =
        result -> {
          latch.release(target.region());
          done.accept(result);
        };
    latch.acquire(
        target.region(),
        TxnValueLatch.Side.RAW,
        () -> reads.kv().read(target, outcome -> onRead(outcome, target, command, releasing)));
  }

  private void onRead(
      ReadOutcome outcome,
      RegionContext target,
      WriteCommand command,
      Consumer<RawWriteResult> done) {
    switch (outcome) {
      case ReadOutcome.Refused(var error) -> done.accept(RawWriteResult.refused(error));
      case ReadOutcome.Granted(var view) ->
          reads.readSnapshot(
              view,
              snapshot -> RawOnlyPlan.of(command, view, snapshot, reads.kv().entryBytesMax()),
              RawOnlyPlan::refused,
              plan -> execute(plan, target.fencedBy(view), done));
    }
  }

  private void execute(RawOnlyPlan plan, RegionContext target, Consumer<RawWriteResult> done) {
    switch (plan) {
      case RawOnlyPlan.Finished(var result) -> done.accept(result);
      case RawOnlyPlan.Write(var command, var resumeAfter) ->
          reads
              .kv()
              .write(
                  target,
                  command,
                  outcome -> done.accept(new RawWriteResult(outcome, null, resumeAfter)));
    }
  }
}
