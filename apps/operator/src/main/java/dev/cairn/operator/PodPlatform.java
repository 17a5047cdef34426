package dev.cairn.operator;

import static java.util.stream.Collectors.toMap;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Platform;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Server;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs each server as a Pod. Its volume claim is the record that it is installed. It reads from
/// the API server, since a cache could show a stopped Pod as running.
record PodPlatform(KubernetesClient client, Manifests manifests, Topology topology)
    implements Platform {
  private static final String IDENTITY = "cairn.dev/server";
  private static final String BOOTSTRAP = "cairn.dev/bootstrap";
  private static final String EVICTING = "cairn.dev/evicting";
  private static final String FILES = "cairn.dev/files";
  private static final String REVISION = "cairn.dev/revision";
  private static final String REMOVED = "cairn.dev/removed";

  @Override
  public List<Instance> inspect(ClusterState cluster) {
    var pods =
        client.pods().withLabel(Manifests.CLUSTER, manifests.name()).list().getItems().stream()
            .collect(toMap(pod -> pod.getMetadata().getName(), pod -> pod));
    return claims().map(claim -> instance(claim, pods.get(server(claim).name()))).toList();
  }

  private Instance instance(PersistentVolumeClaim claim, @Nullable Pod pod) {
    var server = server(claim);
    boolean isWanted = topology.settings().containsKey(server);
    boolean exists = pod != null;
    return new Instance(
        server,
        pod == null ? Instance.State.STOPPED : state(pod),
        pod != null && isWanted && !annotation(pod, REVISION).equals(revision(server)),
        exists && isWanted && !annotation(claim, FILES).equals(files(server)),
        annotation(claim, EVICTING).equals("true"),
        pod == null ? "" : failure(pod));
  }

  private static Instance.State state(Pod pod) {
    if (pod.isMarkedForDeletion()) {
      return Instance.State.STOPPING;
    }
    if (Set.of("Failed", "Succeeded").contains(pod.getStatus().getPhase())) {
      return Instance.State.STOPPED;
    }
    return failure(pod).isEmpty() ? Instance.State.RUNNING : Instance.State.FAILING;
  }

  private static String failure(Pod pod) {
    for (var container : pod.getStatus().getContainerStatuses()) {
      var waiting = container.getState().getWaiting();
      if (container.getName().equals("cairn")
          && waiting != null
          && !Set.of("ContainerCreating", "PodInitializing")
              .contains(String.valueOf(waiting.getReason()))) {
        return waiting.getReason() + "; see the Pod's events and log";
      }
    }
    return pod.getStatus().getConditions().stream()
        .filter(condition -> "Unschedulable".equals(condition.getReason()))
        .map(condition -> "Unschedulable: " + condition.getMessage())
        .findAny()
        .orElse("");
  }

  /// Keeps the Service, and the budgets that stop a node drain from taking a second server down.
  void maintain(List<Instance> instances) {
    apply(manifests.service());
    for (var kind : List.of(Server.Kind.PD, Server.Kind.STORE)) {
      apply(
          manifests.budget(
              kind,
              (int)
                  instances.stream().filter(instance -> instance.server().kind() == kind).count()));
    }
  }

  /// Only the new image could check the configuration. A mistake stops the rollout at its first
  /// Pod.
  @Override
  public void prepare(Server server) {}

  @Override
  public void start(Server server, String bootstrap) {
    var claim =
        claim(server)
            .orElseGet(() ->
                client
                    .resource(
                        manifests.claim(
                            server, Map.of(IDENTITY, server.encode(), BOOTSTRAP, bootstrap)))
                    .create());
    if (topology.settings().containsKey(server)) {
      distribute(server);
      apply(manifests.config(server, config(server)));
    }
    var pod =
        manifests.pod(
            server,
            claim.getMetadata().getName(),
            server.isPd()
                ? annotation(claim, BOOTSTRAP)
                : "--pd=" + String.join(",", topology.pdAddresses()));
    pod.getMetadata().setAnnotations(Map.of(REVISION, revision(server)));
    if (existing(pod) == null) {
      client.resource(pod).create();
    } else {
      client.resource(pod).delete();
    }
  }

  /// An eviction respects the budget, so a concurrent node drain cannot make this the second server
  /// down.
  @Override
  public void stop(Server server) {
    var resource = client.pods().withName(server.name());
    var pod = resource.get();
    if (pod == null || state(pod) != Instance.State.RUNNING) {
      resource.delete();
    } else if (!resource.evict()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the disruption budget does not allow it yet");
    }
  }

  @Override
  public Map<String, String> location(Server server) {
    return Map.of();
  }

  @Override
  public void distribute(Server server) {
    apply(Manifests.secret(manifests.owned(server.name()), topology.credentials(server)));
    editClaim(server, metadata -> metadata.getAnnotations().put(FILES, files(server)));
  }

  @Override
  public void setEvicting(Server server, boolean isEvicting) {
    editClaim(server, metadata -> metadata.getAnnotations().put(EVICTING, "" + isEvicting));
  }

  @Override
  public void retire(Server server) {
    if (client.pods().withName(server.name()).delete().isEmpty()) {
      client.secrets().withName(server.name()).delete();
      client.configMaps().withName(server.name()).delete();
      editClaim(server, metadata -> metadata.getLabels().put(REMOVED, "true"));
    }
  }

  void apply(HasMetadata object) {
    var _ = existing(object);
    client.resource(object).fieldManager("cairn").forceConflicts().serverSideApply();
  }

  /// Refuses an object of the same name that belongs to something else.
  private @Nullable HasMetadata existing(HasMetadata object) {
    var found = client.resource(object).get();
    if (found != null
        && !manifests.name().equals(found.getMetadata().getLabels().get(Manifests.CLUSTER))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the "
              + object.getKind()
              + " "
              + object.getMetadata().getName()
              + " exists and is not this cluster's");
    }
    return found;
  }

  private void editClaim(Server server, Consumer<ObjectMeta> change) {
    var claim = claim(server).orElseThrow();
    change.accept(claim.getMetadata());
    client.resource(claim).update();
  }

  private Stream<PersistentVolumeClaim> claims() {
    return client
        .persistentVolumeClaims()
        .withLabel(Manifests.CLUSTER, manifests.name())
        .withoutLabel(REMOVED)
        .list()
        .getItems()
        .stream();
  }

  private Optional<PersistentVolumeClaim> claim(Server server) {
    return claims().filter(claim -> server(claim).equals(server)).findAny();
  }

  private String config(Server server) {
    return topology.config(server, "0.0.0.0");
  }

  private String revision(Server server) {
    return Topology.digest(
        config(server)
            + client.getKubernetesSerialization().asJson(manifests.pod(server, "", "").getSpec()));
  }

  private String files(Server server) {
    return Topology.digest(topology.credentials(server).toString());
  }

  private static Server server(PersistentVolumeClaim claim) {
    return Server.decode(annotation(claim, IDENTITY));
  }

  private static String annotation(HasMetadata object, String name) {
    return object.getMetadata().getAnnotations().getOrDefault(name, "");
  }
}
