package dev.cairn.server.ready;

import dev.cairn.base.env.Clock;
import dev.cairn.net.ready.Finding;
import dev.cairn.store.pd.StoreReadinessState;
import java.time.Duration;
import java.util.Map;

/// Checks whether the peers of a restarted store have caught up.
///
/// Follows TiKV's "busy on apply": 99% of the Regions must have caught up, and the number that lag
/// must be below ten and below the remaining 1%. After five minutes the check passes once
/// regardless, which is enough for a startup-only check to stay passed.
final class PeerCatchUpCheck {
  private static final int REQUIRED_PERCENT = 99;
  private static final int LAGGING_MAX = 10;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Clock clock;
  private final long startedNanos;
  private boolean timeoutReported;

  PeerCatchUpCheck(Clock clock) {
    this.clock = clock;
    this.startedNanos = clock.monotonicNanos();
  }

  Finding check(StoreReadinessState store) {
    int regions = store.regions();
    int lagging = store.leaderless().size() + store.applyLagging().size();
    int required = Math.max(1, regions * REQUIRED_PERCENT / 100);
    int laggingMax = Math.min(LAGGING_MAX, regions - required);
    boolean timedOut = clock.monotonicNanos() - startedNanos > TIMEOUT.toNanos();
    boolean passOnTimeout = timedOut && !timeoutReported;
    timeoutReported = timedOut;
    boolean isReady =
        regions == 0
            || passOnTimeout
            || (regions - lagging >= required && (laggingMax == 0 || lagging < laggingMax));
    return Finding.unless(
        isReady ? "" : "%d of %d Regions have caught up".formatted(regions - lagging, regions),
        Map.of("regions", regions, "caught_up", regions - lagging));
  }
}
