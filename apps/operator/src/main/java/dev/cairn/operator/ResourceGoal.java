package dev.cairn.operator;

import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Planner;
import dev.cairn.cluster.plan.Replacement;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.plan.Step.Action;
import java.util.List;

/// The cluster of the resource: the replacements of `spec.replace`, then the planner's steps.
record ResourceGoal(PodPlatform platform) implements Goal {
  @Override
  public Step next(Observation seen) {
    var inspection = platform.inspection();
    // Without PD no replacement can go on, but a repair can.
    var step =
        seen.wanted().stream()
            .filter(server -> seen.cluster().isKnown() && inspection.isToBeReplaced(server))
            .flatMap(server -> Replacement.next(seen, server).stream())
            .findFirst()
            .orElseGet(() -> Planner.next(seen));
    if (step instanceof Step.Act(var action, var server)
        && (action == Action.START || action == Action.JOIN)) {
      return inspection
          .reasonToDelayStart(server)
          .<Step>map(reason -> new Step.Wait(server.name() + ": " + reason))
          .orElse(step);
    }
    return step;
  }

  @Override
  public List<String> changes(Observation seen) {
    return seen.changes();
  }
}
