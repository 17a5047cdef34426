package dev.cairn.server.raw;

import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.server.handler.RegionRequests;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;

/// Submits raw writes to their Regions.
public record RawWriteExecutor(
    ReplicatedKv kv, RawRules rules, RawWriteGate gate, RawOnlyWriter rawOnly) {
  void submit(Context context, WriteCommand command, Consumer<RawWriteResult> done) {
    long region = context.getRegionId();
    if (rules.hidesTxnData() && RawOnlyPlan.isNeeded(command)) {
      var leader = RegionRequests.leaderContext(context);
      gate.submit(region, () -> rawOnly.write(leader, command, done));
    } else {
      var target = RegionRequests.regionContext(context);
      WriteListener listener = outcome -> done.accept(RawWriteResult.of(outcome));
      gate.submit(region, () -> kv.write(target, command, listener));
    }
  }
}
