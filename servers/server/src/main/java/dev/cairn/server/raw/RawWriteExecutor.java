package dev.cairn.server.raw;

import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.handler.RegionRequests;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;

/// Submits raw writes to their Regions, within the store's memory quota.
public record RawWriteExecutor(
    ReplicatedKv kv, MemoryQuota quota, RawRules rules, RawWriteGate gate, RawOnlyWriter rawOnly) {
  /// Submits a write. `bytes` is the size of its keys and values.
  void submit(Context context, WriteCommand command, long bytes, Consumer<RawWriteResult> done) {
    long region = context.getRegionId();
    if (!quota.tryAcquireWrite(bytes)) {
      // Writes that are stuck on a hung disk keep their memory.
      var redirect = kv.redirect(region);
      done.accept(RawWriteResult.refused(redirect == null ? quota.busyError() : redirect));
      return;
    }
    Consumer<RawWriteResult> finish =
        result -> {
          quota.releaseWrite(bytes);
          done.accept(result);
        };
    if (rules.hidesTxnValues(context) && RawOnlyPlan.isNeeded(command)) {
      var leader = RegionRequests.leaderContext(context);
      gate.submit(region, () -> rawOnly.write(leader, command, finish));
    } else {
      var target = RegionRequests.regionContext(context);
      WriteListener listener = outcome -> finish.accept(RawWriteResult.of(outcome));
      gate.submit(region, () -> kv.write(target, command, listener));
    }
  }
}
