package dev.cairn.pd.schedule.operator;

import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreLimitType;
import dev.cairn.pd.cluster.StoreLimiter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/// Rejects operators that would exceed a store's add-peer or remove-peer limit.
///
/// User-requested operators are charged but never rejected, because a client is waiting.
///
/// The default rates do not apply to replacing a replica on a dead store. Only the number of those
/// operators per receiving store is limited, so they go as fast as the stores transfer snapshots.
///
/// Not thread-safe.
public final class StoreLimitGate {
  private final RaftCluster cluster;

  /// The receiving stores of the running operators that rebuild a replica.
  private final IdentityHashMap<Operator, List<Long>> rebuilds = new IdentityHashMap<>();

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
    var exempt =
        isRebuild(operator) && !StoreLimiter.isFree(bytes)
            ? moves.stream()
                .filter(move -> !limits.isSetByUser(move.store.id(), move.kind))
                .toList()
            : List.<Move>of();
    moves.removeAll(exempt);
    var receivers =
        exempt.stream()
            .filter(move -> move.kind == StoreLimitType.ADD)
            .map(move -> move.store.id())
            .toList();
    boolean allowed =
        operator.kind().isUserRequested()
            || (receivers.stream().allMatch(limits::allowsRebuild)
                && moves.stream().allMatch(move -> limits.allows(move.store, move.kind, bytes)));
    if (allowed) {
      moves.forEach(move -> limits.take(move.store, move.kind, bytes));
      if (!receivers.isEmpty()) {
        receivers.forEach(limits::onRebuildStarted);
        rebuilds.put(operator, receivers);
      }
    }
    return allowed;
  }

  /// Must follow a successful [#tryAcquire] when the operator has ended.
  void release(Operator operator) {
    var receivers = rebuilds.remove(operator);
    if (receivers != null) {
      receivers.forEach(cluster.stores().limits()::onRebuildEnded);
    }
  }

  private boolean isRebuild(Operator operator) {
    return operator.kind() == Operator.Kind.REPLICA
        && operator.steps().stream()
            .anyMatch(
                step -> step instanceof OperatorStep.RemovePeer remove && isDead(remove.store()));
  }

  private boolean isDead(long id) {
    var store = cluster.stores().getIncludingPurged(id);
    return store != null && store.isLeaving() && !store.isLive();
  }

  private void add(List<Move> moves, long id, StoreLimitType kind) {
    var store = cluster.stores().get(id);
    if (store != null) {
      moves.add(new Move(store, kind));
    }
  }
}
