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

/// Acknowledges writes before they are replicated: [Mutation#ACK_BEFORE_QUORUM].
record EagerDoor(ReplicatedKv whole) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (!(command instanceof WriteCommand.Mutate)) {
      whole.write(context, command, done);
      return;
    }
    var refusal = new AtomicReference<@Nullable WriteOutcome>();
    whole.write(context, command, refusal::set);
    var known = refusal.get();
    done.accept(known == null ? WriteOutcome.Applied.INSTANCE : known);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    whole.read(context, ready);
  }
}
