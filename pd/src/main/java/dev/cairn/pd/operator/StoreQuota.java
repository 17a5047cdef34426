package dev.cairn.pd.operator;

import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.PeerMove;
import dev.cairn.pd.cluster.Store;
import java.util.ArrayList;
import java.util.List;

/// Rejects operators that would exceed a store's add-peer or remove-peer limit.
///
/// User-requested operators are charged but never rejected, because a client is waiting. Not
/// thread-safe.
public final class StoreQuota {
  private final Cluster cluster;

  /// Creates a gate over the store limits of `cluster`.
  public StoreQuota(Cluster cluster) {
    this.cluster = cluster;
  }

  private record Move(Store store, PeerMove kind) {}

  /// Whether `operator` may start now. If so, charges the store limits.
  public boolean take(Operator operator) {
    var moves = new ArrayList<Move>();
    for (Step step : operator.steps()) {
      if (step instanceof Step.AddLearner add) {
        add(moves, add.store(), PeerMove.ADD);
      } else if (step instanceof Step.RemovePeer remove) {
        add(moves, remove.store(), PeerMove.REMOVE);
      }
    }
    var region = cluster.regions().byId(operator.regionId());
    long bytes = region == null ? 0 : region.traffic().approximateSize();
    var limits = cluster.stores().limits();
    boolean free =
        operator.kind().isWished()
            || moves.stream().allMatch(move -> limits.allows(move.store, move.kind, bytes));
    if (free) {
      moves.forEach(move -> limits.moves(move.store, move.kind, bytes));
    }
    return free;
  }

  private void add(List<Move> moves, long id, PeerMove kind) {
    var store = cluster.stores().get(id);
    if (store != null) {
      moves.add(new Move(store, kind));
    }
  }
}
