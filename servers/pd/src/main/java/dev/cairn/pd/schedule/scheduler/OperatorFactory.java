package dev.cairn.pd.schedule.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the operators that schedulers use.
final class OperatorFactory {
  private OperatorFactory() {}

  static Operator transferLeader(
      RegionInfo region, long to, Operator.Kind kind, String description) {
    return Operator.of(region, kind, description, List.of(new OperatorStep.TransferLeader(to)));
  }

  /// Moves a replica. The new one catches up before the old one is removed.
  static Operator movePeer(
      SchedulerClusterView view,
      RegionInfo region,
      Peer from,
      long to,
      Operator.Kind kind,
      String description) {
    var steps = OperatorStep.movePeer(region, from, view.allocId(), to);
    return Operator.of(region, kind, description, steps);
  }

  /// The eligible follower whose store has the fewest leaders, or null. Unreliable stores come
  /// last.
  static @Nullable Peer pickTransferTarget(SchedulerClusterView view, RegionInfo region) {
    return region.voters().stream()
        .filter(peer -> !region.isLeader(peer) && canLead(view, region, peer))
        .min(
            Comparator.comparing((Peer peer) -> view.isUnreliable(peer.store()))
                .thenComparingInt(peer ->
                    view.storeTotals(peer.store()).leaders()
                        + view.influence(peer.store()).leaders())
                .thenComparingLong(Peer::store))
        .orElse(null);
  }

  static boolean canLead(SchedulerClusterView view, RegionInfo region, Peer peer) {
    var store = view.store(peer.store());
    return store != null
        && !peer.isLearner()
        && view.allowsLeaderTransferIn(store)
        && view.mayLead(region, peer.store())
        && RegionQuorum.isLive(region, peer, view::store);
  }
}
