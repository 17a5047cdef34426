package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorController;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.pd.schedule.scatter.RegionScatterer;
import dev.cairn.pd.schedule.scatter.ScatterResult;
import java.util.List;

/// Starts the operators that a client or an administrator asks for. Not thread-safe.
record OperatorRequests(
    RaftCluster cluster,
    IdAllocator ids,
    OperatorController operators,
    CheckerController checkers,
    RegionScatterer scatterer) {
  /// Starts the operator for an administrator's request. Throws [IllegalArgumentException] if the
  /// request is impossible.
  OperatorRequestResult start(long regionId, AdminOperatorRequest request) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new OperatorRequestResult.UnknownRegion(regionId);
    }
    if (!(request instanceof AdminOperatorRequest.Merge(var targetId))) {
      return startOperator(
          region, new AdminOperatorFactory(cluster.stores(), ids).create(region, request));
    }
    var target = cluster.regions().byId(targetId);
    if (target == null) {
      return new OperatorRequestResult.UnknownRegion(targetId);
    }

    if (!target.equals(checkers.previous(region)) && !target.equals(checkers.next(region))) {
      return new OperatorRequestResult.Refused(
          "region %d is not adjacent to region %d".formatted(targetId, regionId));
    }
    return checkers.merge(region, target)
        ? new OperatorRequestResult.Accepted(operators.dispatch(region))
        : new OperatorRequestResult.Refused(
            "one of the two regions is busy with another operator, or too many operators are"
                + " running");
  }

  /// Starts an operator that splits a Region at `keys`, or in the middle if the policy does not use
  /// keys.
  OperatorRequestResult split(long regionId, SplitPolicy policy, List<Key> keys) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new OperatorRequestResult.UnknownRegion(regionId);
    }
    var range = region.region().range();
    for (Key key : keys) {
      if (key.equals(range.start()) || !range.contains(key)) {
        return new OperatorRequestResult.Refused(
            "key %s does not lie inside region %d %s".formatted(key, regionId, range));
      }
    }
    if (policy == SplitPolicy.USE_KEYS && keys.isEmpty()) {
      return new OperatorRequestResult.Refused("no keys to split region " + regionId + " at");
    }
    return startOperator(
        region,
        Operator.of(
            region,
            Operator.Kind.SPLIT,
            "region-splitter",
            List.of(new OperatorStep.Split(range, policy, keys))));
  }

  /// Scatters a Region as a member of `group`; see [RegionScatterer].
  OperatorRequestResult scatter(long regionId, String group) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new OperatorRequestResult.UnknownRegion(regionId);
    }
    return switch (scatterer.scatter(region, group, operators.status(region.id()))) {
      case ScatterResult.Done _ -> new OperatorRequestResult.Accepted(null);
      case ScatterResult.OperatorNeeded(var operator) -> startOperator(region, operator);
      case ScatterResult.Refused(var reason) -> new OperatorRequestResult.Refused(reason);
    };
  }

  private OperatorRequestResult startOperator(RegionInfo region, Operator operator) {
    if (region.leader() == null) {
      return new OperatorRequestResult.Refused("region " + region.id() + " has no leader");
    }
    return operators.start(operator)
        ? new OperatorRequestResult.Accepted(operators.dispatch(region))
        : new OperatorRequestResult.Refused(
            "region "
                + region.id()
                + " is busy with another operator, or too many operators are running");
  }
}
