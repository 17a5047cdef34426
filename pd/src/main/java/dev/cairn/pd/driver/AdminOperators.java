package dev.cairn.pd.driver;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.Stores;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.Step;
import java.util.List;

/// Builds operators from [AdminWish]es. An impossible request throws [IllegalArgumentException].
/// Quorum safety is checked at each step, as for any operator.
final class AdminOperators {
  private final Stores stores;
  private final IdAllocator ids;

  AdminOperators(Stores stores, IdAllocator ids) {
    this.stores = stores;
    this.ids = ids;
  }

  /// The operator for any request except a merge.
  Operator of(RegionInfo region, AdminWish wish) {
    return switch (wish) {
      case AdminWish.TransferLeader(var store) -> {
        if (present(region, store).isLearner()) {
          throw refusal(region, "has only a learner on store " + store);
        }
        if (stores.isSilent(store)) {
          throw new IllegalArgumentException(
              "store " + store + " cannot become leader: PD has no recent heartbeat from it");
        }
        yield operator(region, "admin-transfer-leader", new Step.TransferLeader(store));
      }
      case AdminWish.AddPeer(var store, var votes) -> {
        absent(region, store);
        long id = ids.next();
        var learner = new Step.AddLearner(id, store);
        yield votes
            ? operator(region, "admin-add-peer", learner, new Step.Promote(id, store))
            : operator(region, "admin-add-learner", learner);
      }
      case AdminWish.RemovePeer(var store) ->
          operator(
              region, "admin-remove-peer", new Step.RemovePeer(present(region, store).id(), store));
      case AdminWish.MovePeer(var from, var to) -> {
        var old = present(region, from);
        absent(region, to);
        yield Operator.of(
            region, Operator.Kind.ADMIN, "admin-move-peer", Step.move(old, ids.next(), to));
      }
      case AdminWish.Merge _ -> throw new IllegalArgumentException("a merge needs two operators");
    };
  }

  private static Operator operator(RegionInfo region, String description, Step... steps) {
    return Operator.of(region, Operator.Kind.ADMIN, description, List.of(steps));
  }

  private static Peer present(RegionInfo region, long store) {
    var peer = region.region().peerOn(store);
    if (peer == null) {
      throw refusal(region, "has no peer on store " + store);
    }
    return peer;
  }

  private void absent(RegionInfo region, long id) {
    var store = stores.get(id);
    if (store == null || store.condition() != Store.Condition.UP) {
      throw new IllegalArgumentException(
          "store %d is %s"
              .formatted(id, store == null ? "unknown" : "not Up but " + store.condition()));
    }
    if (region.region().peerOn(id) != null) {
      throw refusal(region, "has a peer on store " + id + " already");
    }
  }

  private static IllegalArgumentException refusal(RegionInfo region, String reason) {
    return new IllegalArgumentException("region " + region.id() + " " + reason);
  }
}
