package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.access.PlaintextCheck;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All that a server's Pod takes from the resource. It is stored as JSON in a [ServerRecord].
///
/// @param config the server's configuration file
record Template(
    String image,
    String serviceAccountName,
    List<EnvVar> env,
    ResourceRequirements resources,
    Map<String, String> nodeSelector,
    List<Toleration> tolerations,
    Map<String, String> annotations,
    String config) {
  private static final String MEMORY = "memory";
  private static final String CPU = "cpu";

  /// What the resource asks for. Throws [CairnException] with CONFIG_INVALID.
  static Template wanted(CairnCluster.Spec spec, Server.Kind kind, String config) {
    var servers = spec.servers(kind);
    var annotations = Objects.requireNonNullElse(servers.annotations(), Map.<String, String>of());
    for (var key : annotations.keySet()) {
      if (key.startsWith("cairn.dev/")) {
        throw invalid(kind, "annotations: '" + key + "' is reserved for the operator");
      }
    }
    return new Template(
        spec.image(),
        spec.serviceAccountName(),
        spec.env(),
        withDefaults(kind, servers.resources()),
        new TreeMap<>(servers.nodeSelector()),
        Objects.requireNonNullElse(servers.tolerations(), List.of()),
        new TreeMap<>(annotations),
        config);
  }

  /// The template of a Pod from release 0.3, which stored none. That release set no tolerations and
  /// no annotations.
  static Template of(Pod pod, String config) {
    var container =
        pod.getSpec().getContainers().stream()
            .filter(each -> each.getName().equals(Manifests.CONTAINER))
            .findAny()
            .orElseThrow();
    return new Template(
        container.getImage(),
        pod.getSpec().getServiceAccountName(),
        container.getEnv().stream()
            .filter(variable -> !variable.getName().equals(VolumeGuard.VARIABLE))
            .filter(variable -> !variable.getName().equals(PlaintextCheck.VARIABLE))
            .toList(),
        container.getResources(),
        pod.getSpec().getNodeSelector(),
        List.of(),
        Map.of(),
        config);
  }

  Template withAnnotation(String name, String value) {
    var all = new TreeMap<>(annotations);
    all.put(name, value);
    return new Template(
        image, serviceAccountName, env, resources, nodeSelector, tolerations, all, config);
  }

  /// The settings that the resource gives to servers of all kinds, for comparison.
  String common() {
    return common(image, serviceAccountName, env);
  }

  static String common(String image, String serviceAccountName, List<EnvVar> env) {
    return image + " " + serviceAccountName + " " + env;
  }

  /// A server sizes its caches by its memory limit, so it always gets one. Kubernetes takes a
  /// missing request from the limit, and refuses a request above it.
  private static ResourceRequirements withDefaults(
      Server.Kind kind, @Nullable ResourceRequirements given) {
    var requests = new TreeMap<String, Quantity>();
    var limits = new TreeMap<String, Quantity>();
    if (given != null) {
      requests.putAll(given.getRequests());
      limits.putAll(given.getLimits());
    }
    boolean isPd = kind == Server.Kind.PD;
    var memory =
        new Quantity(
            switch (kind) {
              case PD -> "1Gi";
              case HTTP -> "2Gi";
              case STORE, EDGE -> "8Gi";
            });
    var requested = requests.getOrDefault(MEMORY, memory);
    try {
      limits.putIfAbsent(MEMORY, requested.compareTo(memory) > 0 ? requested : memory);
    } catch (IllegalArgumentException | ArithmeticException _) {
      throw invalid(kind, "resources.requests.memory: '" + requested + "' is not a quantity");
    }
    if (!limits.containsKey(CPU)) {
      requests.putIfAbsent(CPU, new Quantity(isPd ? "100m" : "500m"));
    }
    return new ResourceRequirementsBuilder().withRequests(requests).withLimits(limits).build();
  }

  private static CairnException invalid(Server.Kind kind, String problem) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID, "spec." + Manifests.label(kind) + "." + problem);
  }
}
