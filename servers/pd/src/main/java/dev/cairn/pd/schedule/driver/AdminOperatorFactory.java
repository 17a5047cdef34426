package dev.cairn.pd.schedule.driver;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.List;

/// Builds operators from [AdminOperatorRequest]es. An impossible request throws
/// [IllegalArgumentException]. Quorum safety is checked at each step, as for any operator.
record AdminOperatorFactory(StoresInfo stores, IdAllocator ids) {
  /// The operator for any request except a merge.
  Operator create(RegionInfo region, AdminOperatorRequest request) {
    return switch (request) {
      case AdminOperatorRequest.TransferLeader(var store) -> {
        if (requirePeer(region, store).isLearner()) {
          throw invalidRequest(region, "has only a learner on store " + store);
        }
        if (stores.isUnreachable(store)) {
          throw new IllegalArgumentException(
              "store " + store + " cannot become leader: PD has no recent heartbeat from it");
        }
        yield operator(region, "admin-transfer-leader", new OperatorStep.TransferLeader(store));
      }
      case AdminOperatorRequest.AddPeer(var store, var voter) -> {
        requireUpStoreWithoutPeer(region, store);
        long id = ids.next();
        var learner = new OperatorStep.AddLearner(id, store);
        yield voter
            ? operator(
                region, "admin-add-peer", learner, new OperatorStep.PromoteLearner(id, store))
            : operator(region, "admin-add-learner", learner);
      }
      case AdminOperatorRequest.RemovePeer(var store) ->
          operator(
              region,
              "admin-remove-peer",
              new OperatorStep.RemovePeer(requirePeer(region, store).id(), store));
      case AdminOperatorRequest.MovePeer(var from, var to) -> {
        var old = requirePeer(region, from);
        requireUpStoreWithoutPeer(region, to);
        yield Operator.of(
            region,
            Operator.Kind.ADMIN,
            "admin-move-peer",
            OperatorStep.movePeer(region, old, ids.next(), to));
      }
      case AdminOperatorRequest.MoveRegion(var roles) -> {
        roles.keySet().stream()
            .filter(store -> region.region().peerOn(store) == null)
            .forEach(store -> requireUpStoreWithoutPeer(region, store));
        var steps = new RegionMovePlanner(region, roles, ids).steps();
        if (steps.isEmpty()) {
          throw invalidRequest(region, "has these peers already");
        }
        yield Operator.of(region, Operator.Kind.ADMIN, "admin-move-region", steps);
      }
      case AdminOperatorRequest.Merge _ ->
          throw new IllegalArgumentException("a merge needs two operators");
    };
  }

  private static Operator operator(RegionInfo region, String description, OperatorStep... steps) {
    return Operator.of(region, Operator.Kind.ADMIN, description, List.of(steps));
  }

  private static Peer requirePeer(RegionInfo region, long store) {
    var peer = region.region().peerOn(store);
    if (peer == null) {
      throw invalidRequest(region, "has no peer on store " + store);
    }
    return peer;
  }

  private void requireUpStoreWithoutPeer(RegionInfo region, long id) {
    var store = stores.get(id);
    if (store == null || store.condition() != StoreInfo.Condition.UP) {
      throw new IllegalArgumentException(
          "store %d is %s"
              .formatted(id, store == null ? "unknown" : "not Up but " + store.condition()));
    }
    if (region.region().peerOn(id) != null) {
      throw invalidRequest(region, "has a peer on store " + id + " already");
    }
  }

  private static IllegalArgumentException invalidRequest(RegionInfo region, String reason) {
    return new IllegalArgumentException("region " + region.id() + " " + reason);
  }
}
