package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Transfers to the configured stores the leader of every Region they have a voter of, and keeps
/// the leaders there.
final class GrantLeader implements Search {
  private final LiveSettings<ChosenStores> settings;
  private final Turns turns = new Turns();

  GrantLeader(LiveSettings<ChosenStores> settings) {
    this.settings = settings;
  }

  @Override
  public boolean keepsLeadersOn(long store) {
    return settings.get().ids().contains(store);
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    for (long store : settings.get().ids()) {
      var region =
          turns.next(store, view.following(store), view, one -> canHaveIt(view, one, store));
      if (region != null) {
        return Moves.leader(region, store, Operator.Kind.LEADER, "grant-leader");
      }
    }
    return null;
  }

  /// Never takes a leader from another configured store.
  private boolean canHaveIt(ClusterView view, RegionInfo region, long store) {
    var leader = region.leader();
    var peer = region.region().peerOn(store);
    return leader != null
        && peer != null
        && !keepsLeadersOn(leader.store())
        && !view.isBusy(region.id())
        && view.maySchedule(region)
        && Moves.canLead(view, region, peer);
  }
}
