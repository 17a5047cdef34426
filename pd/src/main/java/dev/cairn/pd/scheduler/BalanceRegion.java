package dev.cairn.pd.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.operator.Operator;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Balances replicas by [RegionScale]: moves one from the store with the highest score to the
/// eligible store with the lowest, followers first.
final class BalanceRegion implements Search {
  /// With at least this many Regions, nearly empty ones are not moved.
  private static final int MANY_REGIONS = 100;

  private static final long NEXT_TO_NOTHING = 1 << 20;

  private final String description;
  private final Turns followers = new Turns();
  private final Turns leaders = new Turns();

  /// @param description the description of its operators
  BalanceRegion(String description) {
    this.description = description;
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    var scale = new RegionScale(view);
    var rising =
        view.stores().stream()
            .filter(store -> !store.isLeaving() && store.heard())
            .sorted(Comparator.comparingDouble(scale::score).thenComparingLong(Store::id))
            .toList();
    var targets = rising.stream().filter(view::takesReplicas).toList();
    for (Store source : rising.reversed()) {
      if (targets.stream().noneMatch(target -> scale.isHeavier(source, target))) {
        continue;
      }
      var round = new Round(view, scale, source, targets);
      var region = followers.next(source.id(), view.following(source.id()), view, round::canMove);
      if (region == null) {
        region = leaders.next(source.id(), view.led(source.id()), view, round::canMove);
      }
      if (region != null) {
        return round.move(region, description);
      }
    }
    return null;
  }

  /// The search for a replica to move off one store.
  private record Round(ClusterView view, RegionScale scale, Store source, List<Store> targets) {
    boolean canMove(RegionInfo region) {
      return view.isFree(region)
          && !view.hot().containsKey(region.id())
          && (view.regionCount() < MANY_REGIONS
              || region.traffic().approximateSize() > NEXT_TO_NOTHING)
          && target(region) != null;
    }

    @Nullable Operator move(RegionInfo region, String description) {
      var target = target(region);
      Peer from = region.region().peerOn(source.id());
      return target == null || from == null
          ? null
          : Moves.replica(view, region, from, target.id(), Operator.Kind.REGION, description);
    }

    private @Nullable Store target(RegionInfo region) {
      for (Store target : targets) {
        if (region.region().peerOn(target.id()) == null
            && scale.isHeavier(source, target)
            && view.mayMove(region, source.id(), target.id())) {
          return target;
        }
      }
      return null;
    }
  }
}
