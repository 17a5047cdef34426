package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.ArrayList;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Continuously moves the leader replicas of hot Regions between stores. For testing.
final class ShuffleHotRegionScheduler implements SchedulingStrategy {
  private final OnlineConfig<ShuffleHotRegionConfig> settings;
  private long lastRegion;
  private long lastTarget;

  ShuffleHotRegionScheduler(OnlineConfig<ShuffleHotRegionConfig> settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    var hot = new TreeSet<>(view.hotRates().keySet());
    if (hot.stream().filter(view::hasOperator).count() >= settings.get().limit()) {
      return null;
    }
    var candidates = new ArrayList<>(hot.tailSet(lastRegion, false));
    candidates.addAll(hot.headSet(lastRegion, true));
    for (long id : candidates) {
      var region = view.region(id);
      var from = region == null ? null : region.leader();
      if (region == null || from == null || !view.isSchedulable(region)) {
        continue;
      }
      var target = RoundRobinStorePicker.nextTarget(lastTarget, view, region, from.store());
      if (target != null) {
        lastRegion = id;
        lastTarget = target.id();
        return OperatorFactory.movePeer(
            view, region, from, target.id(), Operator.Kind.HOT_REGION, "random-move-hot-leader");
      }
    }
    return null;
  }
}
