package dev.cairn.operator;

import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Instance.State;
import dev.cairn.cluster.plan.Server;
import dev.cairn.operator.Rollout.Health;
import dev.cairn.operator.ServerRecord.Data;
import dev.cairn.operator.ServerRecord.Trial;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the servers with the resource, and describes them to the planner. A server counts as
/// outdated only if the [Rollout] lets it take the wanted template. It changes nothing.
final class Inspection {
  /// On a Pod: replace it with an up-to-date one at once, without any check.
  private static final String UPDATE = "cairn.dev/update";

  private final ServerObjects objects;
  private final CairnCluster.Spec spec;
  private final Topology topology;
  private final BackupKeys backupKeys;
  private final Nodes nodes;
  private final Map<String, String> refusals;
  private final ClusterState cluster;
  private final Inventory inventory;
  private final Rollout rollout;
  private final List<Instance> instances = new ArrayList<>();

  record Status(State state, String detail) {
    Status(State state) {
      this(state, "");
    }
  }

  Inspection(
      ServerObjects objects,
      Topology topology,
      BackupKeys backupKeys,
      Nodes nodes,
      Map<String, String> refusals,
      ClusterState cluster) {
    this.objects = objects;
    this.spec = objects.manifests().cluster().getSpec();
    this.topology = topology;
    this.backupKeys = backupKeys;
    this.nodes = nodes;
    this.refusals = refusals;
    this.cluster = cluster;
    this.inventory = objects.read();
    var installed = inventory.installations();
    this.rollout =
        new Rollout(
            installed.stream().flatMap(this::member).toList(),
            Template.common(spec.image(), spec.serviceAccountName(), spec.env()));
    installed.forEach(each -> instances.add(instance(each)));
    topology
        .withoutHttpServers()
        .servers()
        .forEach(server -> leftover(server).ifPresent(instances::add));
    instances.addAll(new HttpPods(objects, inventory).instances(topology, nodes, refusals));
  }

  Inventory inventory() {
    return inventory;
  }

  List<Instance> instances() {
    return instances;
  }

  boolean isRunning(Server server) {
    return instances.stream()
        .anyMatch(each -> each.server().equals(server) && each.state() == State.RUNNING);
  }

  boolean isToBeReplaced(Server server) {
    return spec.replaces(inventory.replacementKey(server));
  }

  private Template wanted(Server server) {
    var template = Template.wanted(spec, server.kind(), topology.config(server, "0.0.0.0"));
    return server.isStore() ? backupKeys.addTo(template) : template;
  }

  String files(Server server) {
    return Topology.digest(topology.credentials(server).toString());
  }

  /// Why a server without a working template of its own must not start yet.
  Optional<String> reasonToDelayStart(Server server) {
    return server.isHttp() || ownRecord(server).isPresent()
        ? Optional.empty()
        : rollout.blocker(server).map(other -> "it starts once " + other.name() + " is ready");
  }

  ServerRecord recordForStart(Server server, String claim) {
    var own = ownRecord(server);
    return new ServerRecord(
        server.encode(),
        claim,
        own.map(ServerRecord::template).orElseGet(() -> wanted(server)),
        own.map(ServerRecord::trial)
            .orElseGet(() -> rollout.isProven(server.kind()) ? Trial.PROVEN : Trial.CHANGE),
        Data.NONE);
  }

  /// The record with which an installed server takes the wanted template.
  ServerRecord recordForTurn(Server server) {
    var installed = inventory.installation(server).orElseThrow();
    var old = installed.record();
    Trial trial;
    if (isReady(installed)) {
      trial = Trial.CHANGE;
    } else {
      trial = old == null || old.proven() ? Trial.REMEDY : old.trial();
    }
    return new ServerRecord(
        server.encode(),
        installed.claimName(),
        wanted(server),
        trial,
        installed.hasData() ? Data.PRESENT : Data.NONE);
  }

  boolean isFounder(Server member) {
    return inventory
        .storedRecord(member)
        .filter(record -> record.data() == Data.RETIRED_WITH_ALL)
        .isPresent();
  }

  /// The records to save: those that PD has seen to work before the kubelet has, and those of
  /// up-to-date Pods whose ConfigMap has been deleted.
  List<ServerRecord> newRecords() {
    var records = new ArrayList<ServerRecord>();
    for (var installed : inventory.installations()) {
      var server = installed.server();
      var record = installed.record();
      if (record != null && objects.isProvenBy(installed, isReady(installed))) {
        records.add(record.asProven());
      } else if (record == null && isWanted(server) && installed.hasPodThat(isWantedPod(server))) {
        records.add(recordForStart(server, installed.claimName()));
      }
    }
    return records;
  }

  private Optional<ServerRecord> ownRecord(Server server) {
    return inventory
        .installation(server)
        .map(Installation::record)
        .or(() -> inventory.storedRecord(server).filter(ServerRecord::proven));
  }

  private Stream<Rollout.Member> member(Installation installed) {
    var server = installed.server();
    var record = installed.record();
    if (record == null || !isWanted(server)) {
      return Stream.empty();
    }
    return Stream.of(
        new Rollout.Member(
            server,
            record.template().common(),
            isWantedTemplate(server, record.template()),
            objects.isProvenBy(installed, isReady(installed)) ? Trial.PROVEN : record.trial(),
            health(installed)));
  }

  private Health health(Installation installed) {
    return switch (status(installed).state()) {
      case RUNNING -> {
        if (isReady(installed)) {
          yield Health.READY;
        }
        yield installed.hasPodThat(pod -> Pods.staysUp(pod, Instant.now()))
            ? Health.LIVE
            : Health.UNSETTLED;
      }
      case STOPPING, STOPPED -> Health.UNSETTLED;
      case FAILING ->
          installed.hasPodThat(pod -> Pods.schedulingFailure(pod).isPresent())
              ? Health.ABSENT
              : Health.FAILING;
      case LOST, UNREACHABLE, MAINTENANCE -> Health.ABSENT;
    };
  }

  private boolean isReady(Installation installed) {
    return status(installed).state() == State.RUNNING
        && (installed.hasPodThat(Pods::isReady)
            || cluster.find(installed.server()).filter(pd -> pd.problem().isEmpty()).isPresent());
  }

  private Instance instance(Installation installed) {
    var server = installed.server();
    var status = status(installed);
    boolean isEvicting = installed.claimAnnotation(Manifests.EVICTING).equals("true");
    if (!isWanted(server)) {
      // The planner retires no unreachable server, but the operator needs no node for that.
      var state = status.state() == State.UNREACHABLE ? State.STOPPING : status.state();
      return new Instance(server, state, false, false, isEvicting, status.detail());
    }
    boolean isDown = status.state() == State.FAILING || status.state() == State.UNREACHABLE;
    if (status.state() == State.LOST || (isDown && isToBeReplaced(server))) {
      return new Instance(server, State.LOST, false, false, false, "");
    }
    var delay = reasonToDelayStart(server);
    if (status.state() == State.STOPPED && delay.isPresent()) {
      return new Instance(server, State.STOPPING, false, false, isEvicting, delay.get());
    }
    boolean isOutdated = isOutdated(installed);
    if (isOutdated && status.state() == State.RUNNING && isStoppedAtOnce(installed)) {
      status = new Status(State.FAILING, "it needs the change");
    } else if (!isOutdated && status.state() == State.FAILING && differs(installed)) {
      var turn =
          rollout
              .blocker(server)
              .map(other -> "; it takes the change once " + other.name() + " is ready");
      status = new Status(State.FAILING, status.detail() + turn.orElse(""));
    }
    return new Instance(
        server, status.state(), isOutdated, hasStaleFiles(installed), isEvicting, status.detail());
  }

  private Status status(Installation installed) {
    return installed.isLost()
        ? new Status(State.LOST)
        : status(installed.pod(), nodes, refusals.get(installed.server().name()));
  }

  /// @param refusal why Kubernetes has not created the Pod
  static Status status(@Nullable Pod pod, Nodes nodes, @Nullable String refusal) {
    if (pod == null) {

      return refusal == null ? new Status(State.STOPPED) : new Status(State.FAILING, refusal);
    }
    var outage = nodes.outage(pod);
    if (outage.isPresent()) {
      return new Status(State.UNREACHABLE, outage.get());
    }
    if (pod.isMarkedForDeletion()) {
      return new Status(State.STOPPING);
    }
    if (Pods.isFinished(pod)) {
      return new Status(State.STOPPED);
    }
    return Pods.failure(pod)
        .map(failure -> new Status(State.FAILING, failure))
        .orElseGet(() -> new Status(State.RUNNING));
  }

  /// A restart releases a deleted claim. So it happens only for a replacement, which needs another
  /// server to copy from.
  private boolean isOutdated(Installation installed) {
    var server = installed.server();
    if (installed.isClaimDeleted()) {
      return isToBeReplaced(server) && !(server.isPd() && spec.replicas(Server.Kind.PD) == 1);
    }
    return differs(installed) && (isForced(installed) || rollout.blocker(server).isEmpty());
  }

  private boolean differs(Installation installed) {
    var record = installed.record();
    return installed.hasPodThat(isWantedPod(installed.server()).negate())
        || (record != null && !isWantedTemplate(installed.server(), record.template()));
  }

  /// A correction does not wait for the other servers, which may be waiting for this one.
  private boolean isStoppedAtOnce(Installation installed) {
    var record = installed.record();
    return !installed.isClaimDeleted()
        && (isForced(installed) || (record != null && !record.proven() && !isReady(installed)));
  }

  private static boolean isForced(Installation installed) {
    return installed.hasPodThat(pod -> Manifests.annotation(pod, UPDATE).equals("true"));
  }

  /// A Pod whose Secret has been deleted cannot start.
  private boolean hasStaleFiles(Installation installed) {
    var server = installed.server();
    return !installed.claimAnnotation(Manifests.FILES).equals(files(server))
        || (!installed.hasPodThat(Pods::hasStarted)
            && objects.client().secrets().withName(server.name()).get() == null);
  }

  /// The Pod of a retired server keeps its name in use. One that is not being deleted has lost its
  /// claim under release 0.3.
  private Optional<Instance> leftover(Server server) {
    if (instances.stream().anyMatch(each -> each.server().name().equals(server.name()))) {
      return Optional.empty();
    }
    return inventory
        .pod(server)
        .map(pod -> {
          var state = pod.isMarkedForDeletion() ? State.STOPPING : State.LOST;
          return new Instance(server, state, false, false, false, nodes.outage(pod).orElse(""));
        });
  }

  private Predicate<Pod> isWantedPod(Server server) {
    return pod ->
        Manifests.annotation(pod, Manifests.REVISION)
            .equals(objects.revision(server, wanted(server)));
  }

  private boolean isWantedTemplate(Server server, Template template) {
    return objects.revision(server, template).equals(objects.revision(server, wanted(server)));
  }

  private boolean isWanted(Server server) {
    return topology.settings().containsKey(server);
  }
}
