package dev.cairn.operator;

import static java.util.stream.Collectors.toSet;

import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Goal;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Planner;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Replacement;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.cluster.plan.Step.Action;
import java.util.List;
import java.util.Optional;

/// The cluster of the resource: first the replacements, then the planner's steps.
record ResourceGoal(CairnCluster.Spec spec, PodPlatform platform, Controller controller)
    implements Goal {
  @Override
  public Step next(Observation seen) {
    var step =
        retireUnusedClaim(seen)
            .or(() -> replaceAllOfPd(seen))
            .or(() -> replace(seen))
            .orElseGet(() -> Planner.next(seen));
    if (step instanceof Step.Act(var action, var server)
        && (action == Action.START || action == Action.JOIN)) {
      return inspection()
          .reasonToDelayStart(server)
          .<Step>map(reason -> new Step.Wait(server.name() + ": " + reason))
          .orElse(step);
    }
    if (step instanceof Step.Act(var action, _)
        && (action == Action.MOVE_LEADERS || action == Action.STOP)) {
      return refuseEncryptionByOldImage().orElse(step);
    }
    int incomplete = seen.cluster().underReplicated();
    return step instanceof Step.Done && incomplete > 0 && spec.hasReplacements()
        ? new Step.Wait("Regions that lack a replica: " + incomplete)
        : step;
  }

  /// If the image stays the same, the running servers show whether it can encrypt.
  private Optional<Step> refuseEncryptionByOldImage() {
    boolean keepsImage =
        inspection().inventory().installations().stream()
            .map(Installation::record)
            .allMatch(record -> record != null && record.template().image().equals(spec.image()));
    return spec.encryption() != null && keepsImage
        ? controller.loadedKeys().awaitTopology().filter(Step.Blocked.class::isInstance)
        : Optional.empty();
  }

  /// A claim that never had data, as with a wrong storage class, is given up without PD.
  private Optional<Step> retireUnusedClaim(Observation seen) {
    return inspection().inventory().installations().stream()
        .filter(each -> !each.hasData() && isLost(seen, each.server()))
        .filter(each -> each.isClaimDeleted() || inspection().isToBeReplaced(each.server()))
        .filter(each -> seen.wanted().contains(each.server()))
        .findFirst()
        .map(each -> new Step.Act(Action.RETIRE, each.server()));
  }

  /// If the data of all members is given up, they found an empty PD for `cairn pd-recover`.
  private Optional<Step> replaceAllOfPd(Observation seen) {
    var members = seen.wanted().stream().filter(Server::isPd).toList();
    var missing = members.stream().filter(seen.missing()::contains).toList();
    var lost = members.stream().filter(member -> isLost(seen, member)).toList();
    if (!seen.cluster().isKnown()
        && missing.size() + lost.size() == members.size()
        && members.stream().allMatch(inspection()::isToBeReplaced)) {
      return Optional.of(
          lost.isEmpty()
              ? new Step.Act(Action.BOOTSTRAP_PD, missing.getFirst())
              : new Step.Act(Action.RETIRE, lost.getFirst()));
    }
    return missing.stream()
        .filter(inspection()::isFounder)
        .findFirst()
        .map(member -> new Step.Act(Action.BOOTSTRAP_PD, member));
  }

  /// Without PD no replacement can go on, but a repair can.
  private Optional<Step> replace(Observation seen) {
    return seen.wanted().stream()
        .filter(server -> seen.cluster().isKnown() && inspection().isToBeReplaced(server))
        .flatMap(server -> Replacement.next(seen, server).stream())
        .findFirst()
        .map(step -> protectQuorum(step, seen));
  }

  /// A store that is only down may have the last copy of a write.
  private Step protectQuorum(Step step, Observation seen) {
    if (!(step instanceof Step.Act(var action, var server))
        || action != Action.RETIRE
        || server.isPd()
        || inspection().inventory().installation(server).map(Installation::isLost).orElse(true)) {
      return step;
    }
    var leaving =
        seen.wanted().stream()
            .filter(other -> !other.isPd() && Replacement.isNeeded(seen, other))
            .flatMap(other -> seen.cluster().find(other).stream())
            .map(Registration::id)
            .collect(toSet());
    int regions = controller.regionsNeeding(leaving);
    return regions == 0
        ? step
        : new Step.Blocked(
            "%s is not replaced, because %d Regions have no quorum without the stores that are lost or in spec.replace; bring one back, and remove its entry"
                .formatted(server.name(), regions));
  }

  private static boolean isLost(Observation seen, Server server) {
    return seen.instance(server).filter(each -> each.state() == Instance.State.LOST).isPresent();
  }

  private Inspection inspection() {
    return platform.inspection();
  }

  @Override
  public List<String> changes(Observation seen) {
    return seen.changes();
  }
}
