package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.plan.Planner;
import dev.cairn.cluster.plan.Step;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.TempDirectory;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one step for a cluster, and reports its state in the resource's conditions.
public final class ClusterReconciler implements Reconciler<CairnCluster> {
  private static final Logger log = LoggerFactory.getLogger(ClusterReconciler.class);
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  @Override
  public UpdateControl<CairnCluster> reconcile(CairnCluster cluster, Context<CairnCluster> context)
      throws IOException {
    var conditions = new Conditions(cluster);
    var directory = TempDirectory.create("cairn-operator-");
    boolean isBusy = false;
    try {
      isBusy = step(context.getClient(), new Manifests(cluster), directory, conditions);
    } catch (CairnException | KubernetesClientException e) {
      var message = ErrorLine.of(e);
      boolean isBlocked =
          e instanceof CairnException known
              ? known.code() == ErrorCode.CONFIG_INVALID
              : Set.of(403, 422).contains(((KubernetesClientException) e).getCode());
      conditions.set("Ready", false, "StepFailed", message);
      conditions.set("Blocked", isBlocked, "StepFailed", message);
    } finally {
      TempDirectory.remove(directory, log::warn);
    }
    return conditions.toUpdate().rescheduleAfter(isBusy ? BUSY_INTERVAL : IDLE_INTERVAL);
  }

  /// Returns whether more steps are due.
  private static boolean step(
      KubernetesClient client, Manifests manifests, Path directory, Conditions conditions)
      throws IOException {
    var spec = manifests.cluster().getSpec();
    var secrets = new CertificateSecrets(client, manifests, new CertificateDirectory(directory));
    var platform =
        new PodPlatform(client, manifests, manifests.topology(spec.tls() ? secrets.load() : null));
    if (spec.tls()) {
      secrets.renew(platform);
    }
    try (var controller = new Controller(platform.topology(), platform)) {
      var seen = controller.observe();
      var step = Planner.next(seen);
      boolean isDone = step instanceof Step.Done;
      conditions.setAvailable(seen);
      conditions.set("Ready", isDone, isDone ? "UpToDate" : "Progressing", step.text());
      conditions.set("Blocked", spec.paused(), spec.paused() ? "Paused" : "Active", "");
      if (spec.paused()) {
        return false;
      }
      platform.maintain(seen.instances());
      if (!isDone && !(step instanceof Step.Wait)) {
        log.atInfo().addKeyValue("cluster", manifests.name()).log(step.text());
      }
      controller.execute(step, seen);
      return !isDone;
    }
  }
}
