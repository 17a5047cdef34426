package dev.cairn.operator;

import static java.util.stream.Collectors.joining;

import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The conditions that one reconciliation finds. One that it does not set is dropped, which means
/// unknown.
final class Conditions {
  private final CairnCluster cluster;
  private final List<Condition> before;
  private final Map<String, Condition> byType = new TreeMap<>();

  Conditions(CairnCluster cluster) {
    this.cluster = cluster;
    this.before = cluster.getStatus() == null ? List.of() : cluster.getStatus().conditions();
  }

  /// True only if no Region of three replicas can lack its quorum.
  void setAvailable(Observation seen) {
    var stores =
        seen.cluster().servers().stream()
            .filter(server -> server.kind() == Server.Kind.STORE)
            .toList();
    long ready = stores.stream().filter(store -> store.problem().isEmpty()).count();
    if (seen.cluster().isKnown()) {
      set(
          "Available",
          ready >= Math.max(2, stores.size() - 1),
          "StoresChecked",
          ready + " of " + stores.size() + " stores are ready");
    } else {
      set("Available", false, "PdUnreachable", seen.cluster().outage());
    }
  }

  void setDegraded(List<Fault> faults) {
    set(
        "Degraded",
        !faults.isEmpty(),
        faults.isEmpty() ? "NoFaults" : faults.getFirst().reason(),
        faults.stream().map(Fault::message).collect(joining(". ")));
  }

  void set(String type, boolean holds, String reason, String message) {
    var status = holds ? "True" : "False";
    var since =
        before.stream()
            .filter(old -> old.getType().equals(type) && old.getStatus().equals(status))
            .map(Condition::getLastTransitionTime)
            .findAny()
            .orElseGet(() -> Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    byType.put(
        type,
        new Condition(since, message, cluster.getMetadata().getGeneration(), reason, status, type));
  }

  UpdateControl<CairnCluster> toUpdate() {
    var patch = new CairnCluster();
    patch.setMetadata(
        new ObjectMetaBuilder()
            .withName(cluster.getMetadata().getName())
            .withNamespace(cluster.getMetadata().getNamespace())
            .build());
    patch.setStatus(new CairnCluster.Status(List.copyOf(byType.values())));
    return UpdateControl.patchStatus(patch);
  }
}
