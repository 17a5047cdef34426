package dev.cairn.operator;

import static java.util.stream.Collectors.joining;

import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.control.LoadedKeys;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Replacement;
import dev.cairn.cluster.plan.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One pass over a cluster. It first replaces missing Pods and reports faults, which works whatever
/// is wrong with the resource. Then it takes one step towards the resource.
final class Reconciliation {
  private static final Logger log = LoggerFactory.getLogger(Reconciliation.class);

  private final ServerObjects objects;
  private final Manifests manifests;
  private final CairnCluster.Spec spec;
  private final Conditions conditions;
  private final ClientDelay clientDelay;
  private final Nodes nodes;
  private final List<Fault> faults = new ArrayList<>();

  Reconciliation(ServerObjects objects, Conditions conditions, ClientDelay clientDelay) {
    this.objects = objects;
    this.manifests = objects.manifests();
    this.spec = manifests.cluster().getSpec();
    this.conditions = conditions;
    this.clientDelay = clientDelay;
    this.nodes = new Nodes(objects.client());
  }

  /// Returns whether more steps are due.
  ///
  /// @param directory for a temporary copy of the certificates
  boolean run(Path directory) throws IOException {
    var inventory = objects.read();
    var refusals = keepPodsRunning(inventory);
    var secrets = new CertificateSecrets(objects, new CertificateDirectory(directory));
    var topology = manifests.topology(spec.tls() ? secrets.load() : null);

    if (spec.tls()) {
      secrets.renew(topology);
    }
    var masterKeys = new MasterKeys(objects);
    var encryption = masterKeys.load();
    var backupKeys = new BackupKeys(objects);
    topology = backupKeys.addTo(topology.withEncryption(encryption));
    var platform = new PodPlatform(objects, topology, backupKeys, nodes, refusals);
    try (var controller = new Controller(topology, platform)) {
      var seen = controller.observe();
      var goal = new ResourceGoal(spec, platform, controller);
      var planned =
          new ResourceReview(spec, controller, seen)
              .run(conditions)
              .orElseGet(() -> goal.next(seen));
      if (planned instanceof Step.Done) {
        planned = awaitKeys(secrets, controller.loadedKeys(), seen).orElse(planned);
      }

      if (planned instanceof Step.Done done) {
        planned =
            controller
                .loadedKeys()
                .withKmsKeys(done, "change any variable in spec.env to restart all servers");
      }
      var step = report(planned, seen, platform.inspection());
      if (spec.paused()) {
        return false;
      }
      masterKeys.deliver(encryption);
      backupKeys.deliver();
      platform.maintain(seen.instances());
      if (step instanceof Step.Done) {
        masterKeys.forgetOthers(encryption, platform.inspection().inventory());
      } else if (step.equals(AuthorityRollout.NEXT_PHASE)) {
        secrets.enterNextPhase();
      }
      if (step instanceof Step.Done || step instanceof Step.Blocked) {
        return false;
      }
      if (!(step instanceof Step.Wait)) {
        log.atInfo().addKeyValue("cluster", manifests.name()).log(step.text());
      }
      controller.execute(step, seen, goal);
      return true;
    }
  }

  /// What is left once all Pods are up to date and ready: to replace the CA, and to see that the
  /// servers have loaded their keys.
  private Optional<Step> awaitKeys(
      CertificateSecrets secrets, LoadedKeys loaded, Observation seen) {
    return spec.tls()
        ? secrets
            .rollout(clientDelay)
            .next(() -> loaded.awaitAuthorities(seen.cluster()))
            .or(loaded::awaitTopology)
        : loaded.awaitTopology();
  }

  private Map<String, String> keepPodsRunning(Inventory inventory) {
    var refusals = Map.<String, String>of();
    if (!spec.paused()) {
      inventory.installations().forEach(each -> objects.recordProgress(inventory, each));
      refusals = objects.replaceMissingPods(inventory);
    }
    faults.addAll(Fault.findAll(manifests, inventory, nodes, refusals));
    conditions.setDegraded(faults);
    nodes.report(conditions, manifests.cluster().getMetadata().getNamespace());
    return refusals;
  }

  /// Sets the conditions, and returns the step. If the planner is done, or blocked by lost data,
  /// the faults replace its text, whose advice is for `cairn cluster`.
  private Step report(Step planned, Observation seen, Inspection inspection) {
    var inventory = inspection.inventory();
    var awaitingRequest =
        seen.wanted().stream()
            .filter(
                server -> Replacement.isNeeded(seen, server) && !inspection.isToBeReplaced(server))
            .toList();
    awaitingRequest.stream()
        .filter(server -> inventory.installation(server).isEmpty())
        .forEach(
            server -> faults.add(Fault.notInstalled(server, inventory.replacementKey(server))));
    conditions.setDegraded(faults);
    conditions.setAvailable(seen);
    var advice =
        faults.stream().filter(Fault::needsPerson).map(Fault::message).collect(joining(". "));
    boolean isAtEnd =
        planned instanceof Step.Done
            || (planned instanceof Step.Blocked && !awaitingRequest.isEmpty());
    var step = isAtEnd && !advice.isEmpty() ? new Step.Blocked(advice) : planned;
    boolean isDone = step instanceof Step.Done;
    conditions.set("Ready", isDone, isDone ? "UpToDate" : "Progressing", step.text());
    if (spec.paused()) {
      conditions.set("Blocked", true, "Paused", "");
    } else if (step instanceof Step.Blocked(var reason)) {
      conditions.set("Blocked", true, "NeedsCorrection", reason);
    } else if (step instanceof Step.Wait && !advice.isEmpty()) {
      conditions.set("Blocked", true, "NeedsCorrection", advice);
    } else {
      conditions.set("Blocked", false, "Active", "");
    }
    return step;
  }
}
