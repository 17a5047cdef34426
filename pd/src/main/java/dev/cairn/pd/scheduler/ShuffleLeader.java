package dev.cairn.pd.scheduler;

import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Continuously transfers leaders, to each store in turn. For testing.
final class ShuffleLeader implements Search {
  private final Turns turns = new Turns();
  private long last;

  @Override
  public @Nullable Operator next(ClusterView view) {
    for (Store store : StoresInTurn.after(last, view)) {
      last = store.id();
      var region =
          turns.next(
              store.id(),
              view.following(store.id()),
              view,
              one -> {
                var peer = one.region().peerOn(store.id());
                return view.isFree(one) && peer != null && Moves.canLead(view, one, peer);
              });
      if (region != null) {
        return Moves.leader(region, store.id(), Operator.Kind.LEADER, "shuffle-leader");
      }
    }
    return null;
  }
}
