package dev.cairn.pd.schedule.operator;

import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreLimitType;
import java.util.ArrayList;
import java.util.List;

/// Rejects operators that would exceed a store's add-peer or remove-peer limit.
///
/// User-requested operators are charged but never rejected, because a client is waiting. Not
/// thread-safe.
public final class StoreLimitGate {
  private final RaftCluster cluster;

  /// Creates a gate over the store limits of `cluster`.
  public StoreLimitGate(RaftCluster cluster) {
    this.cluster = cluster;
  }

  private record Move(StoreInfo store, StoreLimitType kind) {}

  /// Whether `operator` may start now. If so, charges the store limits.
  public boolean tryAcquire(Operator operator) {
    var moves = new ArrayList<Move>();
    for (OperatorStep step : operator.steps()) {
      if (step instanceof OperatorStep.AddLearner add) {
        add(moves, add.store(), StoreLimitType.ADD);
      } else if (step instanceof OperatorStep.RemovePeer remove) {
        add(moves, remove.store(), StoreLimitType.REMOVE);
      }
    }
    var region = cluster.regions().byId(operator.regionId());
    long bytes = region == null ? 0 : region.traffic().approximateSize();
    var limits = cluster.stores().limits();
    boolean allowed =
        operator.kind().isUserRequested()
            || moves.stream().allMatch(move -> limits.allows(move.store, move.kind, bytes));
    if (allowed) {
      moves.forEach(move -> limits.take(move.store, move.kind, bytes));
    }
    return allowed;
  }

  private void add(List<Move> moves, long id, StoreLimitType kind) {
    var store = cluster.stores().get(id);
    if (store != null) {
      moves.add(new Move(store, kind));
    }
  }
}
