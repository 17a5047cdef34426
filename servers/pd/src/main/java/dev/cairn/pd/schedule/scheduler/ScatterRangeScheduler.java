package dev.cairn.pd.schedule.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Applies [BalanceLeaderScheduler] and [BalanceRegionScheduler] to one key range. A busy table may
/// sit on a few stores even when the cluster as a whole is balanced.
final class ScatterRangeScheduler implements SchedulingStrategy {
  /// The delay after a run that finds nothing, because each run scans all Regions in the range.
  private static final long IDLE_NANOS = Duration.ofSeconds(5).toNanos();

  private final OnlineConfig<ScatterRangeConfig> settings;
  private final Clock clock;
  private final BalanceLeaderScheduler balanceLeader;
  private final BalanceRegionScheduler balanceRegion;
  private @Nullable Long idleSinceNanos;

  /// @param name the name of the range
  ScatterRangeScheduler(String name, OnlineConfig<ScatterRangeConfig> settings, Clock clock) {
    this.settings = settings;
    this.clock = clock;
    this.balanceLeader = new BalanceLeaderScheduler("scatter-range-leader-" + name);
    this.balanceRegion = new BalanceRegionScheduler("scatter-range-region-" + name);
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    long now = clock.monotonicNanos();
    if (idleSinceNanos != null && now - idleSinceNanos < IDLE_NANOS) {
      return null;
    }
    var rangeView = view.within(settings.get().range());
    var operator =
        view.hasCapacity(Operator.Kind.LEADER) ? balanceLeader.schedule(rangeView) : null;
    if (operator == null && view.hasCapacity(Operator.Kind.REGION)) {
      operator = balanceRegion.schedule(rangeView);
    }
    idleSinceNanos = operator == null ? now : null;
    return operator;
  }
}
