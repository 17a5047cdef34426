package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import java.util.UUID;

/// Starts the operator for the namespace of its Pod or kubeconfig.
public final class CairnOperator {
  private CairnOperator() {}

  /// Returns once it has started. It acts while it holds the Lease `cairn-operator`, and ends the
  /// process if it loses it.
  public static void start() {
    var client = new KubernetesClientBuilder().build();
    var namespace = client.getNamespace();
    if (namespace == null) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the operator needs a namespace; run it in a Pod, or set one in the kubeconfig's context");
    }
    var lease =
        LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration("cairn-operator")
            .withLeaseNamespace(namespace)
            .withIdentity(UUID.randomUUID().toString())
            .build();
    var operator =
        new Operator(
            config -> config.withKubernetesClient(client).withLeaderElectionConfiguration(lease));
    operator.register(new ClusterReconciler(), config -> config.settingNamespace(namespace));
    operator.start();
  }
}
