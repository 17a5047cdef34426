package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Platform;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Server;
import dev.cairn.operator.ServerRecord.Data;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs each server as a Pod. Its methods act on what the last [#inspect] has found. A server takes
/// the wanted [Template] only in [#stop], or when it has none that has worked.
final class PodPlatform implements Platform {
  private final ServerObjects objects;
  private final KubernetesClient client;
  private final Manifests manifests;
  private final Topology topology;
  private final BackupKeys backupKeys;
  private final Nodes nodes;
  private final Map<String, String> refusals;
  private @Nullable Inspection inspection;

  /// @param refusals see [ServerObjects#replaceMissingPods]
  PodPlatform(
      ServerObjects objects,
      Topology topology,
      BackupKeys backupKeys,
      Nodes nodes,
      Map<String, String> refusals) {
    this.objects = objects;
    this.client = objects.client();
    this.manifests = objects.manifests();
    this.topology = topology;
    this.backupKeys = backupKeys;
    this.nodes = nodes;
    this.refusals = refusals;
  }

  @Override
  public List<Instance> inspect(ClusterState cluster) {
    inspection = new Inspection(objects, topology, backupKeys, nodes, refusals, cluster);
    return inspection.instances();
  }

  Inspection inspection() {
    return Objects.requireNonNull(inspection, "the servers have not been inspected");
  }

  /// Keeps the records, the Service, and the budgets that stop a node drain from taking a second
  /// server down.
  void maintain(List<Instance> instances) {
    inspection().newRecords().forEach(objects::save);
    objects.apply(manifests.service());
    http().maintain(topology);
    for (var kind : List.of(Server.Kind.PD, Server.Kind.STORE)) {
      long count = instances.stream().filter(each -> each.server().kind() == kind).count();
      objects.apply(manifests.budget(kind, (int) count));
    }
  }

  /// A template that has never worked says nothing about the data.
  @Override
  public Optional<String> installedConfig(Server server) {
    return inventory()
        .installation(server)
        .filter(Installation::hasData)
        .map(Installation::record)
        .filter(ServerRecord::proven)
        .map(record -> record.template().config());
  }

  @Override
  public boolean hasOtherRelease() {
    return topology.servers().stream()
        .flatMap(server -> inventory().installation(server).map(Installation::record).stream())
        .anyMatch(
            record -> !record.template().image().equals(manifests.cluster().getSpec().image()));
  }

  /// Only the new image could check the configuration. A mistake stops the rollout at its first
  /// Pod.
  @Override
  public void prepare(Server server) {}

  @Override
  public void start(Server server, String bootstrap) {
    if (server.isHttp()) {
      http().start(topology, server);
      return;
    }
    if (server.isPd()
        && inventory().installations().stream().noneMatch(each -> each.server().isPd())) {
      markFounders();
    }
    var installed = inventory().installation(server).orElse(null);
    var claim = installed == null ? createClaim(server, bootstrap) : installed.claimName();
    if (topology.settings().containsKey(server)) {
      distribute(server, claim);
    }
    objects.startPod(
        inspection().recordForStart(server, claim),
        installed == null ? bootstrap : installed.claimAnnotation(Manifests.BOOTSTRAP),
        installed != null && installed.hasData());
  }

  /// Once the first member of a new PD is installed, only this mark keeps the others from waiting
  /// to join it.
  private void markFounders() {
    topology.servers().stream()
        .filter(Server::isPd)
        .flatMap(member -> inventory().storedRecord(member).stream())
        .forEach(record -> objects.save(record.with(Data.RETIRED_WITH_ALL)));
  }

  private String createClaim(Server server, String bootstrap) {
    var annotations =
        Map.of(
            Manifests.IDENTITY,
            server.encode(),
            Manifests.BOOTSTRAP,
            bootstrap,
            VolumeGuard.HAS_DATA,
            "false");
    return client.resource(manifests.claim(server, annotations)).create().getMetadata().getName();
  }

  /// An eviction respects the budget, so a concurrent node drain cannot make this the second server
  /// down. If the operator ends before it has saved the record, the server restarts unchanged.
  @Override
  public void stop(Server server) {
    var pod = client.pods().withName(server.name());
    // Several unready HTTP servers would otherwise keep each other from their remedy.
    boolean isUnreadyHttp =
        server.isHttp() && inventory().pod(server).filter(Pods::isReady).isEmpty();
    if (!inspection().isRunning(server) || isUnreadyHttp) {
      pod.delete();
    } else if (!pod.evict()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the disruption budget does not allow it yet");
    }
    objects.save(
        server.isHttp() ? http().wanted(topology, server) : inspection().recordForTurn(server));
  }

  @Override
  public Map<String, String> location(Server server) {
    return inventory().pod(server).map(nodes::location).orElse(Map.of());
  }

  @Override
  public void distribute(Server server) {
    distribute(server, claim(server));
  }

  /// With TLS, [CertificateSecrets] has written the Secret. Without, the Pod mounts an empty one.
  private void distribute(Server server, String claim) {
    if (topology.certificates() == null) {
      objects.apply(Manifests.secret(manifests.owned(server.name()), Map.of()));
    }
    objects.annotateClaim(claim, Manifests.FILES, inspection().files(server));
  }

  @Override
  public void setEvicting(Server server, boolean isEvicting) {
    inventory()
        .installation(server)
        .ifPresent(
            each -> objects.annotateClaim(each.claimName(), Manifests.EVICTING, "" + isEvicting));
  }

  /// Does not wait for the Pod to stop, which one on a dead node never does. The record of a wanted
  /// server stays for its replacement.
  @Override
  public void retire(Server server) {
    var installed = inventory().installation(server);
    installed
        .map(Installation::record)
        .map(record -> record.with(Data.RETIRED))
        .ifPresent(objects::save);
    client.pods().withName(server.name()).delete();
    client.secrets().withName(server.name()).delete();
    installed.ifPresent(each ->
        objects.editClaim(
            each.claimName(), metadata -> metadata.getLabels().put(Manifests.REMOVED, "true")));
    if (!topology.settings().containsKey(server)) {
      client.configMaps().withName(server.name()).delete();
    }
  }

  private HttpPods http() {
    return new HttpPods(objects, inventory());
  }

  private Inventory inventory() {
    return inspection().inventory();
  }

  private String claim(Server server) {
    return inventory().installation(server).orElseThrow().claimName();
  }
}
