package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Continuously moves replicas, to each store in turn. For testing.
final class ShuffleRegion implements Search {
  private final Turns turns = new Turns();
  private long lastSource;
  private long lastTarget;

  @Override
  public @Nullable Operator next(ClusterView view) {
    for (Store source : StoresInTurn.after(lastSource, view)) {
      lastSource = source.id();
      var region =
          turns.next(
              source.id(),
              view.following(source.id()),
              view,
              one -> view.isFree(one) && target(view, one, source.id()) != null);
      var target = region == null ? null : target(view, region, source.id());
      var from = region == null ? null : region.region().peerOn(source.id());
      if (region != null && target != null && from != null) {
        lastTarget = target.id();
        return Moves.replica(
            view, region, from, target.id(), Operator.Kind.REGION, "shuffle-region");
      }
    }
    return null;
  }

  private @Nullable Store target(ClusterView view, RegionInfo region, long source) {
    return StoresInTurn.target(lastTarget, view, region, source);
  }
}
