package dev.cairn.pd.schedule.operator;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo.StoreTotals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// The change that running operators will still cause on each store. Added to a store's current
/// totals, it gives the totals after they finish. Not thread-safe.
final class OpInfluence {
  private final Map<Long, StoreTotals> byStore = new HashMap<>();

  StoreTotals forStore(long store) {
    return byStore.getOrDefault(store, StoreTotals.NONE);
  }

  /// Replaces one operator's previous influence with its current one.
  void replace(Map<Long, StoreTotals> previous, Map<Long, StoreTotals> current) {
    previous.forEach((store, change) -> add(store, negate(change)));
    current.forEach(this::add);
  }

  private void add(long store, StoreTotals change) {
    var sum = forStore(store).plus(change);
    if (sum.equals(StoreTotals.NONE)) {
      byStore.remove(store);
    } else {
      byStore.put(store, sum);
    }
  }

  private static StoreTotals negate(StoreTotals change) {
    return new StoreTotals(
        -change.peers(), -change.leaders(), -change.peerBytes(), -change.leaderBytes());
  }

  /// The influence per store of the remaining steps.
  static Map<Long, StoreTotals> ofSteps(RegionInfo region, List<OperatorStep> remainingSteps) {
    var before = new TreeSet<Long>();
    for (Peer peer : region.region().peers()) {
      before.add(peer.store());
    }
    var after = new TreeSet<>(before);
    long leaderStore = region.leader() == null ? 0 : region.leader().store();
    long finalLeaderStore = leaderStore;
    for (OperatorStep step : remainingSteps) {
      switch (step) {
        case OperatorStep.AddLearner add -> after.add(add.store());
        case OperatorStep.RemovePeer remove -> {
          after.remove(remove.store());
          // The next leader is not known until the step runs.
          finalLeaderStore = finalLeaderStore == remove.store() ? 0 : finalLeaderStore;
        }
        case OperatorStep.TransferLeader transfer -> finalLeaderStore = transfer.store();
        case OperatorStep.PromoteLearner _,
            OperatorStep.ChangePeerV2 _,
            OperatorStep.Merge _,
            OperatorStep.AwaitMerge _,
            OperatorStep.Split _ -> {}
      }
    }
    var changes = new HashMap<Long, StoreTotals>();
    long bytes = region.balanceSize();
    var all = new TreeSet<>(before);
    all.addAll(after);
    for (long store : all) {
      int peers = (after.contains(store) ? 1 : 0) - (before.contains(store) ? 1 : 0);
      int leaders = (store == finalLeaderStore ? 1 : 0) - (store == leaderStore ? 1 : 0);
      if (peers != 0 || leaders != 0) {
        changes.put(store, new StoreTotals(peers, leaders, peers * bytes, leaders * bytes));
      }
    }
    return changes;
  }
}
