package dev.cairn.it.control;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.Network;
import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;

/// Runs each Pod's command on a host of a [Network]. Volumes are directories, and an image is a
/// command line. Each Pod gets a node of its own, in the zone of its number.
final class StandInKubelet implements AutoCloseable {
  final SecretMounts secrets;
  private final KubernetesClient client;
  private final Network network;
  private final Map<String, List<String>> images;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, StandInContainer> containers = new HashMap<>();
  private final Map<String, PodStatusPatch> statuses = new HashMap<>();
  private final Set<String> deadNodes = new HashSet<>();
  private final Set<String> strandedClaims = new HashSet<>();
  private final Set<String> everReady = new HashSet<>();
  private final List<String> events = new ArrayList<>();
  private final Http probes;

  StandInKubelet(KubernetesClient client, Network network, Map<String, List<String>> images)
      throws GeneralSecurityException {
    // A kubelet does not verify certificates.
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    this.probes = new Http(tls, Duration.ofSeconds(5), Duration.ofSeconds(5));
    this.client = client;
    this.secrets = new SecretMounts(client);
    this.network = network;
    this.images = images;
  }

  /// Brings the mounted Secrets, the processes and the Pods' statuses up to date.
  void sync() {
    secrets.update();
    var pods =
        client.pods().list().getItems().stream()
            .filter(pod -> !deadNodes.contains(pod.getSpec().getNodeName()))
            .toList();
    // Deletions come last, so that the events show what was ready before them.
    for (var pod : pods) {
      if (!pod.isMarkedForDeletion()) {
        run(pod);
      }
    }
    pods.stream().filter(Pod::isMarkedForDeletion).forEach(this::terminate);
  }

  /// What has happened since the last call: `start`, `ready` or `stop`, and a Pod's name. A Pod is
  /// `ready` only once.
  List<String> takeEvents() {
    var taken = List.copyOf(events);
    events.clear();
    return taken;
  }

  /// The host of the Pods with this name.
  Host host(String pod) {
    return hosts.get(pod);
  }

  /// The directory of a volume claim.
  Path volume(String claim) {
    return network.home().resolve(claim);
  }

  /// Stops the Pod's container, which will be restarted, and deletes all files of its volume.
  void emptyVolume(Pod pod) {
    containers.get(id(pod)).stop();
    Member.deleteTree(volume(OperatedResource.claim(pod)).resolve("data"));
  }

  /// Ends the Pod's process and its kubelet, and sets the conditions as the node controller does.
  /// Returns the node's name.
  String powerOffNode(Pod pod) {
    var node = pod.getSpec().getNodeName();
    deadNodes.add(node);
    containers.get(id(pod)).stop();
    PodStatusPatch.UNREADY.send(client, pod);
    client
        .nodes()
        .withName(node)
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"Unknown\"}]}}");
    return node;
  }

  /// Like [#powerOffNode], for a Pod whose volume no other node can mount.
  String powerOffNodeWithVolume(Pod pod) {
    strandedClaims.add(OperatedResource.claim(pod));
    return powerOffNode(pod);
  }

  /// See [StandInContainer#lastExitCode].
  int lastExitCode(Pod pod) {
    var container = containers.get(id(pod));
    return container == null ? 0 : container.lastExitCode();
  }

  String logTails() {
    var text = new StringBuilder();
    containers.forEach((id, container) -> text.append("\n=== " + id + "\n" + container.logTail()));
    return text.toString();
  }

  private void terminate(Pod pod) {
    events.add("stop " + pod.getMetadata().getName());
    var container = containers.remove(id(pod));
    if (container != null) {
      container.stop();
      container.close();
    }
    client.resource(pod).withGracePeriod(0).delete();
  }

  private void run(Pod pod) {
    if (strandedClaims.contains(OperatedResource.claim(pod))) {
      if (pod.getStatus().getConditions().isEmpty()) {
        PodStatusPatch.sendUnschedulable(client, pod);
      }
      return;
    }
    if (pod.getSpec().getNodeName() == null) {
      bind(pod);
    }
    var status =
        images.containsKey(OperatedResource.image(pod))
            ? runContainer(pod)
            : PodStatusPatch.NO_IMAGE;
    if (status.isReady() && everReady.add(id(pod))) {
      events.add("ready " + pod.getMetadata().getName());
    }
    if (!status.equals(statuses.put(id(pod), status))) {
      status.send(client, pod);
    }
  }

  private PodStatusPatch runContainer(Pod pod) {
    var name = pod.getMetadata().getName();
    var spec = pod.getSpec();
    var container = spec.getContainers().getFirst();
    var hostName =
        String.join(".", spec.getHostname(), spec.getSubdomain(), KubernetesApi.NAMESPACE, "svc");
    var host = hosts.computeIfAbsent(name, _ -> network.addHost(hostName));
    if (containers.putIfAbsent(id(pod), new StandInContainer()) == null) {
      events.add("start " + name);
    }
    return containers
        .get(id(pod))
        .sync(
            () -> start(pod, host),
            () -> probe(host, container.getStartupProbe().getHttpGet()),
            () -> probe(host, container.getReadinessProbe().getHttpGet()));
  }

  private static String id(Pod pod) {
    return pod.getMetadata().getName() + " " + pod.getMetadata().getUid();
  }

  private void bind(Pod pod) {
    var name = pod.getMetadata().getName();
    var node = "node-" + name;
    while (deadNodes.contains(node)) {
      node += "x";
    }
    if (client.nodes().withName(node).get() == null) {
      var zone = "zone" + name.substring(name.lastIndexOf('-'));
      client
          .resource(
              new NodeBuilder()
                  .withNewMetadata()
                  .withName(node)
                  .addToLabels("topology.kubernetes.io/zone", zone)
                  .endMetadata()
                  .build())
          .create();
    }
    client.raw(
        "/api/v1/namespaces/" + KubernetesApi.NAMESPACE + "/bindings",
        "POST",
        new BindingBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .withNewTarget()
            .withName(node)
            .endTarget()
            .build());
  }

  private boolean probe(Host host, HTTPGetAction get) {
    var url =
        "%s://%s:%d%s"
            .formatted(get.getScheme(), host.ipv4(), get.getPort().getIntVal(), get.getPath());
    return probes.send("GET", url, "").status() == 200;
  }

  /// The image's entry point is `cairn` on the PATH.
  private ExternalProgram start(Pod pod, Host host) {
    var container = pod.getSpec().getContainers().getFirst();
    var root = network.home().resolve(pod.getMetadata().getUid());
    try {
      if (!Files.exists(root)) {
        createRoot(pod, root);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var line = new ArrayList<>(List.of("env", "--chdir=" + root + container.getWorkingDir()));
    line.add("POD_STATE_DIR=" + root);
    line.add("PATH=" + root + "/bin:" + System.getenv("PATH"));
    container
        .getEnv()
        .forEach(variable -> line.add(variable.getName() + "=" + value(variable, pod)));
    line.addAll(container.getCommand().isEmpty() ? List.of("cairn") : container.getCommand());
    line.addAll(container.getArgs());
    return host.start(line.toArray(String[]::new));
  }

  private static String value(EnvVar variable, Pod pod) {
    if (variable.getValueFrom() == null) {
      return variable.getValue();
    }
    var annotation = variable.getValueFrom().getFieldRef().getFieldPath().split("'", -1)[1];
    return pod.getMetadata().getAnnotations().getOrDefault(annotation, "");
  }

  private void createRoot(Pod pod, Path root) throws IOException {
    var container = pod.getSpec().getContainers().getFirst();
    Files.createDirectories(Path.of(root + container.getWorkingDir()));
    for (var mount : container.getVolumeMounts()) {
      mount(
          pod.getSpec().getVolumes().stream()
              .filter(volume -> volume.getName().equals(mount.getName()))
              .findAny()
              .orElseThrow(),
          Path.of(root + mount.getMountPath()));
    }
    var command = String.join("' '", images.get(container.getImage()));
    var entryPoint =
        Files.writeString(
            Files.createDirectory(root.resolve("bin")).resolve("cairn"),
            "#!/bin/sh\nexec '" + command + "' \"$@\"\n");
    Files.setPosixFilePermissions(entryPoint, PosixFilePermissions.fromString("rwx------"));
  }

  private void mount(Volume volume, Path at) throws IOException {
    if (volume.getSecret() != null) {
      secrets.mount(volume.getSecret().getSecretName(), at);
    } else if (volume.getConfigMap() != null) {
      for (var file :
          client
              .configMaps()
              .withName(volume.getConfigMap().getName())
              .require()
              .getData()
              .entrySet()) {
        Files.writeString(Files.createDirectories(at).resolve(file.getKey()), file.getValue());
      }
    } else {
      Files.createSymbolicLink(
          at, Files.createDirectories(volume(volume.getPersistentVolumeClaim().getClaimName())));
    }
  }

  @Override
  public void close() {
    containers.values().forEach(StandInContainer::close);
    probes.close();
  }
}
