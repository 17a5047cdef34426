package dev.cairn.pd.collection;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.safepoint.GcOwner;
import dev.cairn.pd.safepoint.GcScope;
import dev.cairn.pd.safepoint.GcState;
import dev.cairn.pd.safepoint.GcStates;
import dev.cairn.pd.tso.Timestamp;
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
/// 1. Locks older than the life time are resolved ([Settling]), a limited number of Regions per
///    tick. A Region that does not respond is retried on the next tick, and nothing advances until
///    it does.
/// 2. The txn safe point advances.
/// 3. The GC safe point follows in the next round, when clients have stopped reading there.
///
/// One thread calls [#tick] and [#close]; the rounds run on a separate thread.
public final class Keeper implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Keeper.class);
  private static final int REGIONS_A_TURN = 256;
  private static final int FAILED_TURNS_PER_WARNING = 600;

  private final Parts parts;
  private final long startNanos;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final Map<GcScope, Rounds> rounds = new HashMap<>();
  private volatile boolean closed;

  /// The worker's dependencies.
  ///
  /// @param lifeTime how long old versions stay readable; 0 disables GC
  /// @param timestamps allocates fresh timestamps
  /// @param onFailure called when PD's metadata cannot be written
  public record Parts(
      Clock clock,
      Loops loops,
      GcStates states,
      Leaders leaders,
      Supplier<Duration> lifeTime,
      LongSupplier timestamps,
      Consumer<Throwable> onFailure) {}

  /// The first round starts after half of the life time.
  public Keeper(Parts parts) {
    this.parts = parts;
    this.startNanos = parts.clock().monotonicNanos();
  }

  /// Starts a batch of GC work unless one is running. Call once a second.
  public void tick() {
    if (!closed && busy.compareAndSet(false, true)) {
      parts.loops().spawn("pd-gc-worker", this::turn);
    }
  }

  private void turn() {
    try {
      parts.states().tick();
      for (var state : parts.states().states()) {
        if (state.owner() == GcOwner.PD) {
          rounds.computeIfAbsent(state.scope(), _ -> new Rounds()).turn(state);
        } else {
          rounds.remove(state.scope());
        }
      }
    } catch (CairnException e) {
      parts.onFailure().accept(e);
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
  private final class Rounds {
    private long lastRoundNanos = startNanos;
    private @Nullable Settling round;
    private int failedTurns;

    void turn(GcState state) {
      try {
        var current = round == null ? begin(state) : round;
        round = current;
        if (current != null && current.walk(REGIONS_A_TURN, () -> !closed)) {
          parts.states().update(state.scope(), points -> points.proceed(current.settled()));
          round = null;
          failedTurns = 0;
        }
      } catch (IOException | UncheckedIOException e) {
        failedTurns++;
        if (failedTurns % FAILED_TURNS_PER_WARNING == 0) {
          log.atWarn()
              .addKeyValue("scope", state.scope().label())
              .addKeyValue("key", round == null ? "" : round.next().toString())
              .addKeyValue("reason", e.getMessage())
              .log("GC is stalled and keeps retrying; old versions stay until the cause is fixed");
        }
      }
    }

    private @Nullable Settling begin(GcState state) {
      var lifeTime = parts.lifeTime().get();
      long now = parts.clock().monotonicNanos();
      if (!lifeTime.isPositive() || now - lastRoundNanos < lifeTime.toNanos() / 2) {
        return null;
      }
      var scope = state.scope();
      long until = parts.timestamps().getAsLong() - (lifeTime.toMillis() << Timestamp.LOGICAL_BITS);
      long reachable = parts.states().update(scope, points -> points.reachable(until));
      lastRoundNanos = now;
      if (Long.compareUnsigned(reachable, state.gcSafePoint()) <= 0) {
        return null;
      }
      return new Settling(
          parts.leaders(),
          parts.timestamps(),
          reachable,
          scope.range(),
          key -> parts.states().scopeOfKey(key.toByteArray()).equals(scope));
    }
  }
}
