package dev.cairn.pd.scheduler;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.Step;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the operators that schedulers use.
final class Moves {
  private Moves() {}

  static Operator leader(RegionInfo region, long to, Operator.Kind kind, String description) {
    return Operator.of(region, kind, description, List.of(new Step.TransferLeader(to)));
  }

  /// Moves a replica. The new one catches up before the old one is removed.
  static Operator replica(
      ClusterView view,
      RegionInfo region,
      Peer from,
      long to,
      Operator.Kind kind,
      String description) {
    var steps = Step.move(from, view.newId(), to);
    return Operator.of(region, kind, description, steps);
  }

  /// The eligible follower whose store has the fewest leaders, or null.
  static @Nullable Peer heir(ClusterView view, RegionInfo region) {
    return region.voters().stream()
        .filter(peer -> !region.isLeader(peer) && canLead(view, region, peer))
        .min(
            Comparator.comparingInt((Peer peer) ->
                    view.held(peer.store()).leaders() + view.pledged(peer.store()).leaders())
                .thenComparingLong(Peer::store))
        .orElse(null);
  }

  static boolean canLead(ClusterView view, RegionInfo region, Peer peer) {
    var store = view.store(peer.store());
    return store != null
        && !peer.isLearner()
        && view.takesLeaders(store)
        && view.mayLead(region, peer.store())
        && Quorum.isLive(region, peer, view::store);
  }
}
