package dev.cairn.server.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.handler.BulkWrites;
import java.util.List;
import java.util.function.Consumer;

/// Imports raw puts and deletions into a store of API V1, and leaves the data of transactions
/// alone. It takes no latch, since an import that is staged beforehand does not know the start ts
/// of a later write.
public final class RawImports {
  private RawImports() {}

  /// Like [BulkWrites#write]. It may read the disk on the calling thread.
  public static void write(
      ReplicatedKv kv,
      RegionContext leader,
      List<Mutation> changes,
      boolean asFiles,
      Consumer<RawWriteResult> done) {
    var command = new WriteCommand.Mutate(changes);
    Consumer<List<Mutation>> write =
        raw ->
            BulkWrites.write(
                kv, leader, raw, asFiles, outcome -> done.accept(RawWriteResult.of(outcome)));
    if (!RawOnlyPlan.isNeeded(command)) {
      write.accept(changes);
      return;
    }
    kv.read(
        leader,
        read -> {
          var plan =
              switch (read) {
                case ReadOutcome.Refused(var error) -> RawOnlyPlan.refused(error);
                case ReadOutcome.Granted(var view) -> plan(view, command, kv.entryBytesMax());
              };
          switch (plan) {
            case RawOnlyPlan.Finished(var result) -> done.accept(result);
            case RawOnlyPlan.Write(var raw, _) ->
                write.accept(((WriteCommand.Mutate) raw).mutations());
          }
        });
  }

  private static RawOnlyPlan plan(RegionView view, WriteCommand command, long entryBytesMax) {
    try (var snapshot = view.snapshot()) {
      return RawOnlyPlan.of(command, view, snapshot, entryBytesMax);
    } catch (CairnException unreadable) {
      return new RawOnlyPlan.Finished(
          RawWriteResult.rejected("cannot read the target's keys: " + unreadable.getMessage()));
    }
  }
}
