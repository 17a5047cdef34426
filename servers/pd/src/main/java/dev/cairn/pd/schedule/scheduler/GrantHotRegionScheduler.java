package dev.cairn.pd.schedule.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.OnlineConfig;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves hot Regions to the configured stores, one of which leads them all.
/// [BalanceHotRegionScheduler] does not run while this is enabled.
final class GrantHotRegionScheduler implements SchedulingStrategy {
  private final OnlineConfig<GrantHotRegionConfig> settings;

  GrantHotRegionScheduler(OnlineConfig<GrantHotRegionConfig> settings) {
    this.settings = settings;
  }

  @Override
  public @Nullable Operator schedule(SchedulerClusterView view) {
    for (long id : new TreeSet<>(view.hotRates().keySet())) {
      var region = view.region(id);
      if (region != null && view.isSchedulable(region)) {
        var operator = transferLeader(view, region);
        operator = operator == null ? movePeer(view, region) : operator;
        if (operator != null) {
          return operator;
        }
      }
    }
    return null;
  }

  private @Nullable Operator transferLeader(SchedulerClusterView view, RegionInfo region) {
    long store = settings.get().storeLeaderId();
    var peer = region.region().peerOn(store);
    return peer != null && !region.isLeader(peer) && OperatorFactory.canLead(view, region, peer)
        ? OperatorFactory.transferLeader(
            region, store, Operator.Kind.HOT_REGION, "grant-hot-region-leader")
        : null;
  }

  private @Nullable Operator movePeer(SchedulerClusterView view, RegionInfo region) {
    var grantedStores = settings.get().stores();
    for (long id : grantedStores) {
      var store = view.store(id);
      if (store == null || !view.acceptsReplicas(store) || region.region().peerOn(id) != null) {
        continue;
      }
      for (Peer peer : region.region().peers()) {
        if (!grantedStores.contains(peer.store()) && view.mayMove(region, peer.store(), id)) {
          return OperatorFactory.movePeer(
              view, region, peer, id, Operator.Kind.HOT_REGION, "grant-hot-region-move");
        }
      }
    }
    return null;
  }
}
