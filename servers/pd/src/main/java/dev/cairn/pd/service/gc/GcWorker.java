package dev.cairn.pd.service.gc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs GC for the scopes that PD owns, keeping `gc-life-time` of history.
///
/// Each scope starts a round twice per life time:
///
/// 1. Locks older than the life time are resolved ([ResolveLocksTask]), a limited number of Regions
///    per tick. A Region that does not respond is retried on the next tick, and nothing advances
///    until it does.
/// 2. The txn safe point advances.
/// 3. The GC safe point follows in the next round, when clients have stopped reading there.
///
/// One thread calls [#tick] and [#close]; the rounds run on a separate thread.
public final class GcWorker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GcWorker.class);
  private static final int REGIONS_PER_BATCH = 256;
  private static final int FAILED_BATCHES_PER_WARNING = 600;

  private final Dependencies dependencies;
  private final long startNanos;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final Map<GcScope, ScopeWorker> scopeWorkers = new HashMap<>();
  private volatile boolean closed;

  /// The worker's dependencies.
  ///
  /// @param lifeTime how long old versions stay readable; 0 disables GC
  /// @param timestamps allocates fresh timestamps
  /// @param onFailure called when PD's metadata cannot be written
  public record Dependencies(
      Clock clock,
      Loops loops,
      GcStateManager states,
      LockResolverClient client,
      Supplier<Duration> lifeTime,
      LongSupplier timestamps,
      Consumer<Throwable> onFailure) {}

  /// The first round starts after half of the life time.
  public GcWorker(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.startNanos = dependencies.clock().monotonicNanos();
  }

  /// Starts a batch of GC work unless one is running. Call once a second.
  public void tick() {
    if (!closed && busy.compareAndSet(false, true)) {
      dependencies.loops().spawn("pd-gc-worker", this::runBatch);
    }
  }

  private void runBatch() {
    try {
      dependencies.states().tick();
      for (var state : dependencies.states().states()) {
        if (state.owner() == GcOwner.PD) {
          scopeWorkers.computeIfAbsent(state.scope(), _ -> new ScopeWorker()).runBatch(state);
        } else {
          scopeWorkers.remove(state.scope());
        }
      }
    } catch (CairnException e) {
      dependencies.onFailure().accept(e);
    } finally {
      busy.set(false);
    }
  }

  /// Starts no more batches, and ends the running one after its current RPC.
  @Override
  public void close() {
    closed = true;
  }

  /// The GC round state of one scope.
  private final class ScopeWorker {
    private long lastRoundNanos = startNanos;
    private @Nullable ResolveLocksTask round;
    private int failedBatches;
    private final GcHorizon horizon =
        new GcHorizon(dependencies.timestamps().getAsLong(), dependencies.clock().monotonicNanos());

    void runBatch(GcState state) {
      try {
        var current = round == null ? startRound(state) : round;
        round = current;
        if (current != null && current.run(REGIONS_PER_BATCH, () -> !closed)) {
          dependencies
              .states()
              .update(state.scope(), points -> points.finishGcRound(current.resolvedUpTo()));
          round = null;
          failedBatches = 0;
        }
      } catch (IOException | UncheckedIOException e) {
        failedBatches++;
        if (failedBatches % FAILED_BATCHES_PER_WARNING == 0) {
          log.atWarn()
              .addKeyValue("scope", state.scope().label())
              .addKeyValue("key", round == null ? "" : round.nextKey().toString())
              .addKeyValue("reason", e.getMessage())
              .log("GC is stalled and keeps retrying; old versions stay until the cause is fixed");
        }
      }
    }

    private @Nullable ResolveLocksTask startRound(GcState state) {
      var lifeTime = dependencies.lifeTime().get();
      long now = dependencies.clock().monotonicNanos();
      if (!lifeTime.isPositive() || now - lastRoundNanos < lifeTime.toNanos() / 2) {
        return null;
      }
      var scope = state.scope();
      long timestamp = dependencies.timestamps().getAsLong();
      long target = horizon.advance(timestamp, dependencies.clock().monotonicNanos(), lifeTime);
      long reachable =
          dependencies.states().update(scope, points -> points.limitByBarriers(target));
      lastRoundNanos = now;
      if (Long.compareUnsigned(reachable, state.gcSafePoint()) <= 0) {
        return null;
      }
      return new ResolveLocksTask(
          dependencies.client(),
          dependencies.timestamps(),
          reachable,
          scope.range(),
          key -> dependencies.states().scopeOfKey(key.toByteArray()).equals(scope));
    }
  }
}
