package dev.cairn.sim.node;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation.Put;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.function.Consumer;

/// Drops rollback records from writes: [Mutant#ROLLBACK_LOST].
record LostRollbackMutant(ReplicatedKv delegate) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (!(command instanceof WriteCommand.Mutate(var mutations, _))) {
      delegate.write(context, command, done);
      return;
    }
    var kept = mutations.stream().filter(one -> !isRollback(one)).toList();
    if (kept.isEmpty()) {
      done.accept(WriteOutcome.Applied.INSTANCE);
    } else {
      delegate.write(context, new WriteCommand.Mutate(kept), done);
    }
  }

  private static boolean isRollback(dev.cairn.engine.replicated.Mutation mutation) {
    return mutation instanceof Put(var family, var key, var value)
        && family == ColumnFamily.WRITE
        && WriteRecord.decode(key, value).kind() == WriteRecord.Kind.ROLLBACK;
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    delegate.read(context, ready);
  }
}
