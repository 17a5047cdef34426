package dev.cairn.pd.feature.gc;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.SafePoints;
import dev.cairn.pd.service.safepoint.SafePoints.AdvanceResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Runs the RPCs that advance a GC safe point. Each waits while PD resolves the older locks, but
/// responds before its deadline with the point reached so far. TiDB and the clients accept a point
/// below their target, while an error would fail their GC job.
record GcSafePointAdvancer(GcStateManager states, ClientGcWorker worker) {
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /// How long the current RPC may wait. Call it on the RPC's event loop.
  static Duration allowedWait() {
    long timeoutMillis = ServiceRequestContext.current().requestTimeoutMillis();
    return timeoutMillis == 0
        ? WAIT_MAX
        : Duration.ofMillis(Math.min(WAIT_MAX.toMillis(), timeoutMillis / 3 * 2));
  }

  /// Throws like [GcStateManager].
  ///
  /// @param request passes the RPC's target to the scope, and returns the one that it accepts
  CompletableFuture<AdvanceResult> advance(
      int keyspace, Function<SafePoints, Long> request, Duration wait) {
    var scope = states.ownScopeOf(keyspace);
    long target = states.update(scope, request);
    long old = states.state(scope).gcSafePoint();
    var reached =
        Timestamps.isAfter(target, old)
            ? worker
                .advance(scope, target)
                .completeOnTimeout(old, wait.toMillis(), TimeUnit.MILLISECONDS)
            : CompletableFuture.completedFuture(old);
    return reached.thenApply(safePoint -> new AdvanceResult(old, safePoint, ""));
  }
}
