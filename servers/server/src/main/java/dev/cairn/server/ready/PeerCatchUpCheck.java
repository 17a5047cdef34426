package dev.cairn.server.ready;

import dev.cairn.base.env.Clock;
import dev.cairn.net.ready.CheckResult;
import dev.cairn.store.health.CatchUpMonitor;
import dev.cairn.store.pd.StoreReadinessState;
import java.util.Map;

/// Checks whether the peers of a restarted store have caught up.
///
/// After five minutes the check passes once regardless, which is enough for a startup-only check to
/// stay passed.
final class PeerCatchUpCheck {
  private final Clock clock;
  private final long startedNanos;
  private boolean timeoutReported;

  PeerCatchUpCheck(Clock clock) {
    this.clock = clock;
    this.startedNanos = clock.monotonicNanos();
  }

  CheckResult check(StoreReadinessState store) {
    int regions = store.regions();
    int lagging = store.lagging();
    boolean timedOut = clock.monotonicNanos() - startedNanos > CatchUpMonitor.TIMEOUT.toNanos();
    boolean passOnTimeout = timedOut && !timeoutReported;
    timeoutReported = timedOut;
    boolean isReady = passOnTimeout || store.isCaughtUp();
    return CheckResult.unless(
        isReady ? "" : "%d of %d Regions have caught up".formatted(regions - lagging, regions),
        Map.of("regions", regions, "caught_up", regions - lagging));
  }
}
