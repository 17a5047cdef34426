package dev.cairn.sim.node;

import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Acknowledges writes before they are replicated: [Mutant#ACK_BEFORE_QUORUM].
record EarlyAckMutant(ReplicatedKv delegate) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (!(command instanceof WriteCommand.Mutate)) {
      delegate.write(context, command, done);
      return;
    }
    var immediate = new AtomicReference<@Nullable WriteOutcome>();
    delegate.write(context, command, immediate::set);
    var outcome = immediate.get();
    done.accept(outcome == null ? WriteOutcome.Applied.INSTANCE : outcome);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    delegate.read(context, ready);
  }
}
