package dev.cairn.server.ready;

import dev.cairn.base.env.Clock;
import dev.cairn.net.ready.Finding;
import dev.cairn.store.report.StoreReadinessState;
import java.time.Duration;
import java.util.Map;

/// Checks whether the peers of a restarted store have caught up.
///
/// Follows TiKV's "busy on apply": 99% of the Regions must have caught up, and the number that lag
/// must be below ten and below the remaining 1%. After five minutes the check passes once
/// regardless, which is enough for a startup-only check to stay passed.
final class CatchingUp {
  private static final int WANTED_PERCENT = 99;
  private static final int LATE_MAX = 10;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Clock clock;
  private final long startedNanos;
  private boolean isExcused;

  CatchingUp(Clock clock) {
    this.clock = clock;
    this.startedNanos = clock.monotonicNanos();
  }

  Finding look(StoreReadinessState store) {
    int regions = store.regions();
    int late = store.leaderless().size() + store.applyLagging().size();
    int wanted = Math.max(1, regions * WANTED_PERCENT / 100);
    int lateMax = Math.min(LATE_MAX, regions - wanted);
    boolean isOver = clock.monotonicNanos() - startedNanos > PATIENCE.toNanos();
    boolean excuses = isOver && !isExcused;
    isExcused = isOver;
    boolean isReady =
        regions == 0 || excuses || (regions - late >= wanted && (lateMax == 0 || late < lateMax));
    return Finding.unless(
        isReady ? "" : "%d of %d Regions have caught up".formatted(regions - late, regions),
        Map.of("regions", regions, "caught_up", regions - late));
  }
}
