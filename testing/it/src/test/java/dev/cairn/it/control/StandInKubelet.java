package dev.cairn.it.control;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.Network;
import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;

/// Runs each Pod's command on a host of a [Network]. Volumes are directories, and an image is a
/// command line.
final class StandInKubelet implements AutoCloseable {
  private final KubernetesClient client;
  private final Network network;
  private final Map<String, List<String>> images;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, ExternalProgram> running = new HashMap<>();
  private final Map<String, String> statuses = new HashMap<>();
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
    this.network = network;
    this.images = images;
  }

  /// Brings the processes and the Pods' statuses up to date.
  void sync() throws IOException {
    var pods = client.pods().list().getItems();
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

  String logTails() {
    var text = new StringBuilder();
    running.forEach((id, process) -> text.append("\n=== " + id + "\n" + process.logTail(30)));
    return text.toString();
  }

  private void terminate(Pod pod) {
    events.add("stop " + pod.getMetadata().getName());
    var process = running.get(id(pod));
    if (process != null && process.isAlive()) {
      process.stop(RealCluster.DEADLINE);
    }
    client.resource(pod).withGracePeriod(0).delete();
  }

  private void run(Pod pod) throws IOException {
    var name = pod.getMetadata().getName();
    var spec = pod.getSpec();
    var container = spec.getContainers().getFirst();
    if (spec.getNodeName() == null) {
      bind(name);
    }
    var hostName =
        String.join(".", spec.getHostname(), spec.getSubdomain(), KubernetesApi.NAMESPACE, "svc");
    var host = hosts.computeIfAbsent(name, _ -> network.addHost(hostName));
    var process = running.get(id(pod));
    if (process == null && images.containsKey(container.getImage())) {
      process = start(pod, host);
      running.put(id(pod), process);
      events.add("start " + name);
    }
    if (process != null && process.hasExited()) {
      process.start();
    }
    boolean isReady = process != null && probe(host, container.getReadinessProbe().getHttpGet());
    if (isReady && everReady.add(id(pod))) {
      events.add("ready " + name);
    }
    var state =
        process != null && process.isAlive()
            ? "\"running\": {}"
            : "\"waiting\": {\"reason\": \""
                + (process == null ? "ErrImagePull" : "CrashLoopBackOff")
                + "\"}";
    var status =
        """
        {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}],
                    "containerStatuses": [{"name": "%s", "state": {%s}}]}}
        """
            .formatted(isReady ? "True" : "False", container.getName(), state);
    if (!status.equals(statuses.put(id(pod), status))) {
      client
          .resource(pod)
          .subresource("status")
          .patch(PatchContext.of(PatchType.JSON_MERGE), status);
    }
  }

  private static String id(Pod pod) {
    return pod.getMetadata().getName() + " " + pod.getMetadata().getUid();
  }

  private void bind(String pod) {
    client.raw(
        "/api/v1/namespaces/" + KubernetesApi.NAMESPACE + "/bindings",
        "POST",
        new BindingBuilder()
            .withNewMetadata()
            .withName(pod)
            .endMetadata()
            .withNewTarget()
            .withName("node")
            .endTarget()
            .build());
  }

  private boolean probe(Host host, HTTPGetAction get) {
    var url =
        "%s://%s:%d%s"
            .formatted(get.getScheme(), host.ipv4(), get.getPort().getIntVal(), get.getPath());
    return probes.send("GET", url, "").status() == 200;
  }

  private ExternalProgram start(Pod pod, Host host) throws IOException {
    var container = pod.getSpec().getContainers().getFirst();
    var root = network.home().resolve(pod.getMetadata().getUid());
    var directory = Files.createDirectories(Path.of(root + container.getWorkingDir()));
    for (var mount : container.getVolumeMounts()) {
      mount(
          pod.getSpec().getVolumes().stream()
              .filter(volume -> volume.getName().equals(mount.getName()))
              .findAny()
              .orElseThrow(),
          Path.of(root + mount.getMountPath()));
    }
    var line = new ArrayList<>(List.of("env", "--chdir=" + directory));
    line.addAll(images.get(container.getImage()));
    line.addAll(container.getArgs());
    return host.start(line.toArray(String[]::new));
  }

  private void mount(Volume volume, Path at) throws IOException {
    if (volume.getSecret() != null) {
      mountSecret(volume.getSecret().getSecretName(), at);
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

  void mountSecret(String name, Path at) throws IOException {
    for (var file : client.secrets().withName(name).require().getData().entrySet()) {
      Files.write(
          Files.createDirectories(at).resolve(file.getKey()),
          Base64.getDecoder().decode(file.getValue()));
    }
  }

  @Override
  public void close() {
    running.values().forEach(ExternalProgram::close);
    probes.close();
  }
}
