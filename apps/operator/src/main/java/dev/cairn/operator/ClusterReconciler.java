package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.TempDirectory;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [Reconciliation] for a cluster again and again, and reports its failures in the
/// resource's conditions.
public final class ClusterReconciler implements Reconciler<CairnCluster> {
  private static final Logger log = LoggerFactory.getLogger(ClusterReconciler.class);
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  private final Map<String, ClientDelay> clientDelays = new ConcurrentHashMap<>();

  @Override
  public UpdateControl<CairnCluster> reconcile(CairnCluster cluster, Context<CairnCluster> context)
      throws IOException {
    var conditions = new Conditions(cluster);
    var objects = new ServerObjects(context.getClient(), new Manifests(cluster));
    var clientDelay =
        clientDelays.computeIfAbsent(
            cluster.getMetadata().getName(), _ -> new ClientDelay(System::nanoTime));
    var directory = TempDirectory.create("cairn-operator-");
    boolean isBusy = false;
    try {
      isBusy = new Reconciliation(objects, conditions, clientDelay).run(directory);
    } catch (CairnException | KubernetesClientException e) {
      var message = ErrorLine.of(e);
      conditions.set("Ready", false, "StepFailed", message);
      conditions.set("Blocked", needsCorrection(e), "StepFailed", message);
    } finally {
      TempDirectory.remove(directory, log::warn);
    }
    return conditions.toUpdate().rescheduleAfter(isBusy ? BUSY_INTERVAL : IDLE_INTERVAL);
  }

  /// Whether trying again does not help.
  static boolean needsCorrection(RuntimeException failure) {
    return switch (failure) {
      case CairnException known -> known.code() == ErrorCode.CONFIG_INVALID;
      case KubernetesClientException refusal -> Set.of(400, 403, 422).contains(refusal.getCode());
      default -> false;
    };
  }
}
