package dev.cairn.pd.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves hot Regions to the configured stores, one of which leads them all. [BalanceHotRegion] does
/// not run while this is enabled.
final class GrantHotRegion implements Search {
  private final LiveSettings<HotHome> settings;

  GrantHotRegion(LiveSettings<HotHome> settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    for (long id : new TreeSet<>(view.hot().keySet())) {
      var region = view.region(id);
      if (region != null && view.isFree(region)) {
        var operator = lead(view, region);
        operator = operator == null ? bring(view, region) : operator;
        if (operator != null) {
          return operator;
        }
      }
    }
    return null;
  }

  private @Nullable Operator lead(ClusterView view, RegionInfo region) {
    long store = settings.get().storeLeaderId();
    var peer = region.region().peerOn(store);
    return peer != null && !region.isLeader(peer) && Moves.canLead(view, region, peer)
        ? Moves.leader(region, store, Operator.Kind.HOT_REGION, "grant-hot-region-leader")
        : null;
  }

  private @Nullable Operator bring(ClusterView view, RegionInfo region) {
    var home = settings.get().stores();
    for (long id : home) {
      var store = view.store(id);
      if (store == null || !view.takesReplicas(store) || region.region().peerOn(id) != null) {
        continue;
      }
      for (Peer peer : region.region().peers()) {
        if (!home.contains(peer.store()) && view.mayMove(region, peer.store(), id)) {
          return Moves.replica(
              view, region, peer, id, Operator.Kind.HOT_REGION, "grant-hot-region-move");
        }
      }
    }
    return null;
  }
}
