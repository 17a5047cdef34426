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

/// Drops rollback records from writes: [Mutation#ROLLBACK_LOST].
record ForgivingDoor(ReplicatedKv whole) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (!(command instanceof WriteCommand.Mutate(var mutations, _))) {
      whole.write(context, command, done);
      return;
    }
    var rest = mutations.stream().filter(one -> !isRollback(one)).toList();
    if (rest.isEmpty()) {
      done.accept(WriteOutcome.Applied.INSTANCE);
    } else {
      whole.write(context, new WriteCommand.Mutate(rest), done);
    }
  }

  private static boolean isRollback(dev.cairn.engine.replicated.Mutation mutation) {
    return mutation instanceof Put(var family, var key, var value)
        && family == ColumnFamily.WRITE
        && WriteRecord.decode(key, value).kind() == WriteRecord.Kind.ROLLBACK;
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    whole.read(context, ready);
  }
}
