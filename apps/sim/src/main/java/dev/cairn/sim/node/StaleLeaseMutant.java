package dev.cairn.sim.node;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Serves lease reads until the lease times out, even after a leader transfer:
/// [Mutant#STALE_READ_AFTER_TRANSFER].
final class StaleLeaseMutant implements ReplicatedKv {
  private final ReplicatedKv delegate;
  private final Clock clock;
  private final long leaseNanos;
  private final Map<Long, Granted> granted = new TreeMap<>();

  private record Granted(RegionView view, long atNanos) {}

  StaleLeaseMutant(ReplicatedKv delegate, Clock clock, long leaseNanos) {
    this.delegate = delegate;
    this.clock = clock;
    this.leaseNanos = leaseNanos;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    delegate.write(context, command, done);
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    var cached = granted.get(context.region());
    long now = clock.monotonicNanos();
    if (cached != null && now - cached.atNanos() < leaseNanos) {
      ready.accept(new ReadOutcome.Granted(cached.view()));
      return;
    }
    delegate.read(
        context,
        outcome -> {
          if (outcome instanceof ReadOutcome.Granted(var view)) {
            granted.put(context.region(), new Granted(view, now));
          }
          ready.accept(outcome);
        });
  }
}
