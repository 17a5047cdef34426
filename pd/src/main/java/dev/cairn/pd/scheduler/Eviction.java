package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.operator.Operator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the operators that transfer leaders off stores, one at a time. Not thread-safe.
public final class Eviction {
  private final String description;
  private final Turns turns = new Turns();

  /// @param description the description of its operators
  public Eviction(String description) {
    this.description = description;
  }

  /// The next transfer, or null if no leader can move. A Region with a missing or pending replica
  /// is still eligible.
  public @Nullable Operator from(List<Long> stores, ClusterView view) {
    for (long store : stores) {
      var region =
          turns.next(
              store,
              view.led(store),
              view,
              one -> isAvailable(one, view) && Moves.heir(view, one) != null);
      var heir = region == null ? null : Moves.heir(view, region);
      if (region != null && heir != null) {
        return Moves.leader(region, heir.store(), Operator.Kind.LEADER, description);
      }
    }
    return null;
  }

  private boolean isAvailable(RegionInfo region, ClusterView view) {
    if (!description.equals(Operator.EVICT_SLOW_STORE)) {
      return !view.isBusy(region.id());
    }
    // An election that needs the vote of a hung disk would leave the Region without a leader.
    return (!view.isBusy(region.id()) || view.isPreemptible(region.id()))
        && region
            .region()
            .hasQuorumWithout(id -> {
              var store = view.store(id);
              return store == null || !store.isLive() || store.stats().hasSlowDisk();
            });
  }
}
