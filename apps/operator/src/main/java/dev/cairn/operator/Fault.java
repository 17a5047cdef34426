package dev.cairn.operator;

import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A problem with a node, a volume or a Pod, and what to do about it.
///
/// @param reason for the condition Degraded
/// @param needsPerson whether the cluster cannot become ready by itself
record Fault(String reason, String message, boolean needsPerson) {
  /// @param refusals see [ServerObjects#replaceMissingPods]
  static List<Fault> findAll(
      Manifests manifests, Inventory inventory, Nodes nodes, Map<String, String> refusals) {
    var faults = new ArrayList<Fault>();
    for (var installed : inventory.installations()) {
      if (manifests.isWanted(installed.server().name())) {
        ofVolume(manifests.cluster().getSpec(), installed).ifPresent(faults::add);
      }
    }
    for (var pod : inventory.pods()) {
      boolean isWanted = manifests.isWanted(pod.getMetadata().getName());
      nodes.outage(pod).ifPresent(outage -> faults.add(nodeDown(pod, outage, isWanted)));
    }
    refusals.forEach((server, refusal) ->
        faults.add(new Fault("PodRefused", server + " has no Pod: " + refusal, true)));
    return faults;
  }

  /// For a server that PD knows, and of which the operator has no claim.
  static Fault notInstalled(Server server, String replacementKey) {
    return new Fault(
        "ClaimDeleted", server.name() + " has no claim; " + howToReplace(replacementKey), true);
  }

  private static Optional<Fault> ofVolume(CairnCluster.Spec spec, Installation installed) {
    var server = installed.server();
    var claim = installed.claimName();
    var subject = "the claim " + claim + " of " + server.name();
    boolean isRequested = spec.replaces(claim);
    var reason = installed.isClaimDeleted() ? "ClaimDeleted" : "DataLost";
    if (installed.isLost() || installed.isClaimDeleted()) {
      if (server.isPd() && spec.replicas(Server.Kind.PD) == 1 && !installed.isLost()) {
        return fault(
            reason,
            subject
                + state(installed)
                + "; it is the only PD member, so first raise spec.pd.replicas to 3",
            true);
      }
      var remedy = isRequested ? "the server is being replaced" : howToReplace(claim);
      return fault(reason, subject + state(installed) + "; " + remedy, !isRequested);
    }
    if (isRequested && installed.hasPodThat(Pods::isReady)) {
      return fault(
          "ClaimInUse",
          subject + " is in spec.replace, but works; remove that entry, or delete the claim",
          true);
    }
    return Optional.ofNullable(installed.pod())
        .filter(_ -> installed.hasData())
        .flatMap(Pods::schedulingFailure)
        .map(failure ->
            new Fault(
                "Unschedulable",
                "%s is %s; if its volume was on a lost node, %s"
                    .formatted(server.name(), failure, howToReplace(claim)),
                false));
  }

  private static String state(Installation installed) {
    if (!installed.isClaimDeleted()) {
      return " has lost its data";
    }
    return installed.isLost()
        ? " has been deleted"
        : " has been deleted, and its volume is released when the Pod stops";
  }

  private static Fault nodeDown(Pod pod, String outage, boolean isWanted) {
    return new Fault(
        "NodeDown",
        """
        %s: %s; if the node is powered off and does not return, run \
        'kubectl taint node %s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'\
        """
            .formatted(pod.getMetadata().getName(), outage, pod.getSpec().getNodeName()),
        isWanted);
  }

  private static String howToReplace(String key) {
    return "add " + key + " to spec.replace to give up its data and start an empty server";
  }

  private static Optional<Fault> fault(String reason, String message, boolean needsPerson) {
    return Optional.of(new Fault(reason, message, needsPerson));
  }
}
