package dev.cairn.mvcc.concurrency;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.ForwardingKv;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.List;
import java.util.function.Consumer;

/// Holds the [TxnValueLatch] around each write that stores a long value of a transaction.
/// Thread-safe.
public record ValueLatchingKv(ReplicatedKv kv, TxnValueLatch latch) implements ForwardingKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    if (command instanceof WriteCommand.Mutate(var mutations, _) && storesTxnValue(mutations)) {
      latched(context.region(), done -> kv.write(context, command, done), listener);
    } else {
      kv.write(context, command, listener);
    }
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    if (storesTxnValue(pairs)) {
      latched(context.region(), done -> kv.ingest(context, pairs, done), listener);
    } else {
      kv.ingest(context, pairs, listener);
    }
  }

  /// Such a value comes with its lock or write record, while a raw write has one column family.
  private static boolean storesTxnValue(List<? extends Mutation> mutations) {
    boolean hasValue = false;
    boolean hasRecord = false;
    for (var mutation : mutations) {
      if (mutation instanceof Mutation.Put) {
        hasValue |= mutation.family() == ColumnFamily.DEFAULT;
        hasRecord |= mutation.family() != ColumnFamily.DEFAULT;
      }
    }
    return hasValue && hasRecord;
  }

  private void latched(long region, Consumer<WriteListener> write, WriteListener listener) {
    var releasing =
        new WriteListener() {
          @Override
          public void proposed() {
            listener.proposed();
          }

          @Override
          public void accept(WriteOutcome outcome) {
            latch.release(region);
            listener.accept(outcome);
          }
        };
    latch.acquire(region, TxnValueLatch.Side.TRANSACTION, () -> write.accept(releasing));
  }
}
