package dev.cairn.pd.scheduler;

import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import java.util.ArrayList;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Continuously moves the leader replicas of hot Regions between stores. For testing.
final class ShuffleHotRegion implements Search {
  private final LiveSettings<Limit> settings;
  private long lastRegion;
  private long lastTarget;

  ShuffleHotRegion(LiveSettings<Limit> settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    var hot = new TreeSet<>(view.hot().keySet());
    if (hot.stream().filter(view::isBusy).count() >= settings.get().limit()) {
      return null;
    }
    var turn = new ArrayList<>(hot.tailSet(lastRegion, false));
    turn.addAll(hot.headSet(lastRegion, true));
    for (long id : turn) {
      var region = view.region(id);
      var from = region == null ? null : region.leader();
      if (region == null || from == null || !view.isFree(region)) {
        continue;
      }
      var target = StoresInTurn.target(lastTarget, view, region, from.store());
      if (target != null) {
        lastRegion = id;
        lastTarget = target.id();
        return Moves.replica(
            view, region, from, target.id(), Operator.Kind.HOT_REGION, "random-move-hot-leader");
      }
    }
    return null;
  }
}
