package dev.cairn.pd.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.operator.Operator;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Balances leaders by [LeaderScale]: first out of the stores with the highest scores, then into
/// those with the lowest.
final class BalanceLeader implements Search {

  private final String description;
  private final Turns out = new Turns();
  private final Turns in = new Turns();

  /// @param description the description of its operators
  BalanceLeader(String description) {
    this.description = description;
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    var scale = new LeaderScale(view);
    var rising =
        view.stores().stream()
            .filter(store -> !store.isLeaving() && store.heard())
            .sorted(Comparator.comparingDouble(scale::score).thenComparingLong(Store::id))
            .toList();
    if (rising.isEmpty()) {
      return null;
    }
    for (Store source : rising.reversed()) {
      if (!scale.isHeavier(source, rising.getFirst())) {
        break;
      }
      var operator = view.givesLeaders(source) ? from(source, view, scale) : null;
      if (operator != null) {
        return operator;
      }
    }
    for (Store target : rising) {
      if (!scale.isHeavier(rising.getLast(), target)) {
        break;
      }
      var operator = view.takesLeaders(target) ? to(target, view, scale) : null;
      if (operator != null) {
        return operator;
      }
    }
    return null;
  }

  private @Nullable Operator from(Store source, ClusterView view, LeaderScale scale) {
    var region =
        out.next(
            source.id(),
            view.led(source.id()),
            view,
            one -> isQuiet(one, view) && heir(one, source, view, scale) != null);
    var heir = region == null ? null : heir(region, source, view, scale);
    return region == null || heir == null
        ? null
        : Moves.leader(region, heir.store(), Operator.Kind.LEADER, description);
  }

  /// Hot Regions are left to [BalanceHotRegion].
  private static boolean isQuiet(RegionInfo region, ClusterView view) {
    return view.isFree(region) && !view.hot().containsKey(region.id());
  }

  private static @Nullable Peer heir(
      RegionInfo region, Store source, ClusterView view, LeaderScale scale) {
    var heir = Moves.heir(view, region);
    var target = heir == null ? null : view.store(heir.store());
    return target != null && scale.isHeavier(source, target) ? heir : null;
  }

  private @Nullable Operator to(Store target, ClusterView view, LeaderScale scale) {
    var region =
        in.next(
            target.id(),
            view.following(target.id()),
            view,
            one -> isQuiet(one, view) && isBetterOn(target, one, view, scale));
    return region == null
        ? null
        : Moves.leader(region, target.id(), Operator.Kind.LEADER, description);
  }

  private static boolean isBetterOn(
      Store target, RegionInfo region, ClusterView view, LeaderScale scale) {
    var peer = region.region().peerOn(target.id());
    var leader = region.leader();
    var source = leader == null ? null : view.store(leader.store());
    return peer != null
        && source != null
        && view.givesLeaders(source)
        && Moves.canLead(view, region, peer)
        && scale.isHeavier(source, target);
  }
}
