package dev.cairn.operator;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The nodes of a cluster's Pods, each read at most once. It also works for an operator that may
/// not read nodes.
final class Nodes {
  static final String ZONE = "topology.kubernetes.io/zone";

  private final KubernetesClient client;
  private final Map<String, Optional<Node>> byName = new HashMap<>();
  private boolean isForbidden;

  Nodes(KubernetesClient client) {
    this.client = client;
  }

  /// The labels `host` and `zone`, as far as they are known.
  Map<String, String> location(Pod pod) {
    var host = pod.getSpec().getNodeName();
    if (host == null) {
      return Map.of();
    }
    return node(host)
        .map(node -> node.getMetadata().getLabels().get(ZONE))
        .filter(zone -> !zone.isEmpty())
        .map(zone -> Map.of("host", host, "zone", zone))
        .orElseGet(() -> Map.of("host", host));
  }

  /// Why the Pod's node counts as down.
  Optional<String> outage(Pod pod) {
    var name = pod.getSpec().getNodeName();
    if (name == null) {
      return Optional.empty();
    }
    if (node(name).filter(Nodes::isDown).isPresent()) {
      return Optional.of("the node " + name + " is not ready");
    }
    return Pods.isStuckTerminating(pod, Instant.now())
        ? Optional.of("the node " + name + " does not confirm that the Pod has stopped")
        : Optional.empty();
  }

  /// Sets the condition NodesReadable, if a node has been asked for.
  void report(Conditions conditions, String namespace) {
    if (isForbidden) {
      conditions.set(
          "NodesReadable",
          false,
          "Forbidden",
          """
          the operator may not read nodes, so it knows no zones and notices a dead node late; \
          apply deploy/operator, and run 'kubectl create clusterrolebinding cairn-operator-%s \
          --clusterrole=cairn-operator --serviceaccount=%s:cairn-operator'\
          """
              .formatted(namespace, namespace));
    } else if (!byName.isEmpty()) {
      conditions.set("NodesReadable", true, "Allowed", "");
    }
  }

  private Optional<Node> node(String name) {
    return isForbidden ? Optional.empty() : byName.computeIfAbsent(name, this::read);
  }

  private Optional<Node> read(String name) {
    try {
      return Optional.ofNullable(client.nodes().withName(name).get());
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      isForbidden = true;
      return Optional.empty();
    }
  }

  private static boolean isDown(Node node) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(each -> each.getType().equals("Ready") && !each.getStatus().equals("True"));
  }
}
