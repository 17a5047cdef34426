package dev.cairn.pd.operator;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Regions.Tally;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// The change that running operators will still cause on each store. Added to a store's current
/// totals, it gives the totals after they finish. Not thread-safe.
final class Pledges {
  private final Map<Long, Tally> byStore = new HashMap<>();

  Tally of(long store) {
    return byStore.getOrDefault(store, Tally.NONE);
  }

  /// Replaces one operator's previous influence with its current one.
  void replace(Map<Long, Tally> before, Map<Long, Tally> now) {
    before.forEach((store, change) -> add(store, negative(change)));
    now.forEach(this::add);
  }

  private void add(long store, Tally change) {
    var sum = of(store).plus(change);
    if (sum.equals(Tally.NONE)) {
      byStore.remove(store);
    } else {
      byStore.put(store, sum);
    }
  }

  private static Tally negative(Tally change) {
    return new Tally(
        -change.peers(), -change.leaders(), -change.peerBytes(), -change.leaderBytes());
  }

  /// The influence per store of the remaining steps.
  static Map<Long, Tally> changes(RegionInfo region, List<Step> left) {
    var before = new TreeSet<Long>();
    for (Peer peer : region.region().peers()) {
      before.add(peer.store());
    }
    var after = new TreeSet<>(before);
    long ledBy = region.leader() == null ? 0 : region.leader().store();
    long willLead = ledBy;
    for (Step step : left) {
      switch (step) {
        case Step.AddLearner add -> after.add(add.store());
        case Step.RemovePeer remove -> {
          after.remove(remove.store());
          // The next leader is not known until the step runs.
          willLead = willLead == remove.store() ? 0 : willLead;
        }
        case Step.TransferLeader transfer -> willLead = transfer.store();
        case Step.Promote _, Step.Swap _, Step.Merge _, Step.TakeOver _, Step.Split _ -> {}
      }
    }
    var changes = new HashMap<Long, Tally>();
    long bytes = region.weight();
    var all = new TreeSet<>(before);
    all.addAll(after);
    for (long store : all) {
      int peers = (after.contains(store) ? 1 : 0) - (before.contains(store) ? 1 : 0);
      int leaders = (store == willLead ? 1 : 0) - (store == ledBy ? 1 : 0);
      if (peers != 0 || leaders != 0) {
        changes.put(store, new Tally(peers, leaders, peers * bytes, leaders * bytes));
      }
    }
    return changes;
  }
}
