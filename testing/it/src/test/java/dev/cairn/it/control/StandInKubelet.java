package dev.cairn.it.control;

import dev.cairn.cli.Main;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.Network;
import io.fabric8.kubernetes.api.model.BindingBuilder;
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
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/// Runs each Pod's command on a host of a [Network]. Volumes are directories, and an image is a
/// class path.
final class StandInKubelet implements AutoCloseable {
  private final KubernetesClient client;
  private final Network network;
  private final Map<String, String> images;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, ExternalProgram> running = new HashMap<>();
  private final Http probes;

  StandInKubelet(KubernetesClient client, Network network, Map<String, String> images)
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
    for (var pod : client.pods().list().getItems()) {
      sync(pod);
    }
  }

  private void sync(Pod pod) throws IOException {
    var id = pod.getMetadata().getUid();
    var spec = pod.getSpec();
    var container = spec.getContainers().getFirst();
    if (spec.getNodeName() == null) {
      client.raw(
          "/api/v1/namespaces/" + ApiServer.NAMESPACE + "/bindings",
          "POST",
          new BindingBuilder()
              .withNewMetadata()
              .withName(pod.getMetadata().getName())
              .endMetadata()
              .withNewTarget()
              .withName("node")
              .endTarget()
              .build());
    }
    var process = running.get(id);
    if (pod.isMarkedForDeletion()) {
      if (process != null && process.isAlive()) {
        process.stop(RealCluster.DEADLINE);
      }
      client.resource(pod).withGracePeriod(0).delete();
      return;
    }
    var host =
        hosts.computeIfAbsent(
            String.join(".", spec.getHostname(), spec.getSubdomain(), ApiServer.NAMESPACE, "svc"),
            network::addHost);
    if (process == null && images.containsKey(container.getImage())) {
      process = start(pod, host);
      running.put(id, process);
    }
    if (process != null && process.hasExited()) {
      process.start();
    }
    var probe = container.getReadinessProbe().getHttpGet();
    boolean isReady =
        process != null
            && probes
                    .send(
                        "GET",
                        probe.getScheme()
                            + "://"
                            + host.ipv4()
                            + ":"
                            + probe.getPort().getIntVal()
                            + probe.getPath(),
                        "")
                    .status()
                == 200;
    var state =
        process != null && process.isAlive()
            ? "\"running\": {}"
            : "\"waiting\": {\"reason\": \""
                + (process == null ? "ErrImagePull" : "CrashLoopBackOff")
                + "\"}";
    client
        .resource(pod)
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            """
            {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}],
                        "containerStatuses": [{"name": "%s", "state": {%s}}]}}
            """
                .formatted(isReady ? "True" : "False", container.getName(), state));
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
    line.addAll(Builds.java(images.get(container.getImage()), Main.class));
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
          at,
          Files.createDirectories(
              network.home().resolve(volume.getPersistentVolumeClaim().getClaimName())));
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
