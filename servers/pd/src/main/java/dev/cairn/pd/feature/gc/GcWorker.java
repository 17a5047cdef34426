package dev.cairn.pd.feature.gc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.service.locks.LockResolverClient;
import dev.cairn.pd.service.locks.ResolveLocksTask;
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
final class GcWorker implements AutoCloseable {
  static final int REGIONS_PER_BATCH = 256;

  private static final Logger log = LoggerFactory.getLogger(GcWorker.class);
  private static final int FAILED_BATCHES_PER_WARNING = 600;

  private final Dependencies dependencies;
  private final MetaStore meta;
  private final long startNanos;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final Map<GcScope, ScopeWorker> scopeWorkers = new HashMap<>();
  private @Nullable GcHorizon horizon;
  private volatile boolean closed;

  /// The worker's dependencies.
  ///
  /// @param lifeTime how long old versions stay readable; 0 disables GC
  /// @param timestamps allocates fresh timestamps
  /// @param onFailure called when PD's metadata cannot be written
  record Dependencies(
      Clock clock,
      Loops loops,
      GcStateManager states,
      LockResolverClient client,
      Supplier<Duration> lifeTime,
      LongSupplier timestamps,
      Consumer<Throwable> onFailure) {}

  /// The first round starts after half of the life time.
  GcWorker(Dependencies dependencies, MetaStore meta) {
    this.dependencies = dependencies;
    this.meta = meta;
    this.startNanos = dependencies.clock().monotonicNanos();
  }

  /// Starts a batch of GC work unless one is running. Call once a second.
  void tick() {
    if (!closed && busy.compareAndSet(false, true)) {
      dependencies.loops().spawn("pd-gc-worker", this::runBatch);
    }
  }

  private void runBatch() {
    try {
      dependencies.states().tick();
      var lifeTime = dependencies.lifeTime().get();
      horizon().tick(lifeTime);
      for (var state : dependencies.states().states()) {
        if (state.owner() == GcOwner.PD) {
          scopeWorkers
              .computeIfAbsent(state.scope(), _ -> new ScopeWorker())
              .runBatch(state, lifeTime);
        } else {
          scopeWorkers.remove(state.scope());
        }
      }
    } catch (CairnException e) {
      // No timestamp can hold the wall clock's time; that ends when the clock is corrected.
      if (e.code() != ErrorCode.REQUEST_FAILED) {
        dependencies.onFailure().accept(e);
      }
    } finally {
      busy.set(false);
    }
  }

  /// Created by the first batch, because that may need a timestamp.
  private GcHorizon horizon() {
    if (horizon == null) {
      horizon = new GcHorizon(meta, dependencies.clock(), dependencies.timestamps());
    }
    return horizon;
  }

  /// Starts no more batches, and ends the running one after its current RPC.
  @Override
  public void close() {
    closed = true;
  }

  static void warnIfStalled(
      int failedBatches, GcScope scope, @Nullable ResolveLocksTask round, Exception cause) {
    if (failedBatches % FAILED_BATCHES_PER_WARNING == 0) {
      log.atWarn()
          .addKeyValue("scope", scope.label())
          .addKeyValue("key", round == null ? "" : round.nextKey())
          .addKeyValue("reason", cause.getMessage())
          .log("GC is stalled and keeps retrying; old versions stay until the cause is fixed");
    }
  }

  /// The GC round state of one scope.
  private final class ScopeWorker {
    private long lastRoundNanos = startNanos;
    private @Nullable ResolveLocksTask round;
    private int failedBatches;

    void runBatch(GcState state, Duration lifeTime) {
      try {
        var current = round == null ? startRound(state, lifeTime) : round;
        round = current;
        if (current != null && current.run(REGIONS_PER_BATCH, () -> !closed)) {
          dependencies
              .states()
              .update(state.scope(), points -> points.finishGcRound(current.resolvedUpTo()));
          round = null;
          failedBatches = 0;
        }
      } catch (IOException | UncheckedIOException e) {
        warnIfStalled(++failedBatches, state.scope(), round, e);
      }
    }

    private @Nullable ResolveLocksTask startRound(GcState state, Duration lifeTime) {
      long now = dependencies.clock().monotonicNanos();
      if (!lifeTime.isPositive() || now - lastRoundNanos < lifeTime.toNanos() / 2) {
        return null;
      }
      var scope = state.scope();
      long target = horizon().before(lifeTime);
      long reachable =
          dependencies.states().update(scope, points -> points.limitByBarriers(target));
      lastRoundNanos = now;
      if (Long.compareUnsigned(reachable, state.gcSafePoint()) <= 0) {
        return null;
      }
      return ResolveLocksTask.ofScope(
          dependencies.client(),
          dependencies.timestamps(),
          reachable,
          dependencies.states(),
          scope);
    }
  }
}
