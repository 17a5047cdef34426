package dev.cairn.sim.node;

import com.google.common.hash.Hashing;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.ReadSet;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import java.util.List;
import java.util.function.Consumer;

/// Implements [Mutant#RECEIPT_LOST] and [Mutant#READS_UNCHECKED]; changes nothing for any other.
record GuardMutant(ReplicatedKv kv, Mutant mutant) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    if (mutant == Mutant.RECEIPT_LOST
        && command instanceof WriteCommand.Guarded(var reads, var changes, _)) {
      kv.write(context, new WriteCommand.Guarded(reads, changes, List.of()), listener);
    } else if (mutant == Mutant.READS_UNCHECKED
        && command instanceof WriteCommand.Guarded(var reads, var changes, var receipts)) {
      var nothing =
          new ReadSet(List.of(), reads.format(), 0, Hashing.sha256().newHasher().hash().asBytes());
      kv.write(context, new WriteCommand.Guarded(nothing, changes, receipts), listener);
    } else {
      kv.write(context, command, listener);
    }
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> callback) {
    kv.read(context, callback);
  }
}
