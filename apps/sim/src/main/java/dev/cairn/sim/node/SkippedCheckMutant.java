package dev.cairn.sim.node;

import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Disables one safety check of a store: [Mutant#CONFIRM_BEFORE_READ], [Mutant#SAFE_POINT_IGNORED]
/// or [Mutant#UNDETERMINED_AS_STALE].
record SkippedCheckMutant(ReplicatedKv store, Mutant mutant) implements ReplicatedKv {
  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    if (mutant != Mutant.UNDETERMINED_AS_STALE) {
      store.write(context, command, done);
      return;
    }
    store.write(
        context,
        command,
        outcome ->
            done.accept(
                outcome instanceof WriteOutcome.Refused(RegionError.Undetermined _)
                    ? new WriteOutcome.Refused(new RegionError.StaleCommand())
                    : outcome));
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    store.read(
        context,
        outcome ->
            ready.accept(
                outcome instanceof ReadOutcome.Granted(var view)
                    ? new ReadOutcome.Granted(new View(view))
                    : outcome));
  }

  private final class View implements RegionView {
    private final RegionView view;
    private boolean isConfirmed;

    View(RegionView view) {
      this.view = view;
    }

    @Override
    public Region region() {
      return view.region();
    }

    @Override
    public long term() {
      return view.term();
    }

    @Override
    public Reads reads() {
      return view.reads();
    }

    @Override
    public Snapshot snapshot() {
      var snapshot = view.snapshot();
      isConfirmed = mutant == Mutant.CONFIRM_BEFORE_READ && view.confirm() == null;
      return snapshot;
    }

    @Override
    public @Nullable RegionError confirm() {
      return isConfirmed ? null : view.confirm();
    }

    @Override
    public GcSafePoints gcSafePoints() {
      return mutant == Mutant.SAFE_POINT_IGNORED ? GcSafePoints.NONE : view.gcSafePoints();
    }
  }
}
