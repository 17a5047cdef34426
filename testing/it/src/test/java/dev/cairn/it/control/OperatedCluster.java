package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Network;
import dev.cairn.net.tls.TlsConfig;
import dev.cairn.operator.CairnCluster;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;

/// The example cluster of the manual, run by an operator process and a [StandInKubelet], with TLS
/// and roles. Pods start and stop only during [#await].
final class OperatedCluster implements AutoCloseable {
  static final String PD_ADDRESS = hostName("db-pd-0") + ":2379";
  private static final Path MANUAL = Path.of("../../docs/operate/kubernetes.md");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private final Path home;
  private final KubernetesClient client;
  private final StandInKubelet kubelet;
  private final ExternalProgram operator;

  /// Starts the API server, which the caller closes, and the operator.
  ///
  /// @param images the command line of `cairn` in each image
  OperatedCluster(KubernetesApi api, Network network, Map<String, List<String>> images)
      throws IOException, GeneralSecurityException {
    api.start();
    home = network.home();
    client = api.client();
    kubelet = new StandInKubelet(client, network, images);
    var line = new ArrayList<>(Builds.current());
    line.add(1, "-Djdk.net.hosts.file=" + home.resolve("hosts"));
    line.add(1, "-Dkubeconfig=" + api.operatorKubeconfig());
    line.add("operator");
    operator = ExternalProgram.start(line.toArray(String[]::new));
  }

  static String hostName(String pod) {
    return pod + ".db." + KubernetesApi.NAMESPACE + ".svc.cairn.test";
  }

  /// Creates the resource and waits until it is ready.
  void deploy(String image, int pds, String storeConfig) throws IOException {
    var yaml = Files.readString(MANUAL).split("```(yaml)?", -1)[1];
    var example = client.getKubernetesSerialization().unmarshal(yaml, ObjectNode.class);
    var spec = example.withObjectProperty("spec");
    spec.put("image", image).put("clusterDomain", "cairn.test");
    spec.withObjectProperty("pd").put("replicas", pds);
    spec.withObjectProperty("store").put("config", storeConfig);
    client.raw(
        "/apis/cairn.dev/v1alpha1/namespaces/" + KubernetesApi.NAMESPACE + "/cairnclusters",
        "POST",
        example);
    awaitReady();
  }

  /// Merges this JSON into the resource's spec.
  void patch(String spec) {
    client
        .resources(CairnCluster.class)
        .withName("db")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": " + spec + "}");
  }

  void awaitReady() {
    await("Ready", "True", "");
  }

  /// Waits until the operator reports this condition for the latest spec.
  void await(String type, String status, String message) {
    await(type, status, message, () -> {});
  }

  /// Like [#await], but fails as soon as a Pod starts or stops.
  void awaitWithoutPodEvents(String type, String status, String message) {
    Runnable check =
        () -> assertThat(takePodEvents()).as("Pod events before '%s'", message).isEmpty();
    await(type, status, message, check);
    check.run();
  }

  private void await(String type, String status, String message, Runnable invariant) {
    try {
      RealCluster.awaiting(type + " " + status + " " + message)
          .atMost(RealCluster.DEADLINE.multipliedBy(2))
          .pollInterval(POLL_INTERVAL)
          .failFast(() -> {
            assertThat(operator.isAlive()).as(() -> operator.logTail(20)).isTrue();
            invariant.run();
          })
          .untilAsserted(() -> assertCondition(type, status, message));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "=== the operator\n" + operator.logTail(60) + kubelet.logTails() + "\n", e);
    }
  }

  private void assertCondition(String type, String status, String message) throws IOException {
    var cluster = client.resources(CairnCluster.class).withName("db").require();
    // After the read, so that the kubelet has seen every step before the condition.
    kubelet.sync();
    assertThat(cluster.getStatus()).isNotNull();
    assertThat(cluster.getStatus().conditions())
        .anyMatch(condition ->
            condition.getType().equals(type)
                && condition.getStatus().equals(status)
                && condition.getMessage().contains(message)
                && condition.getObservedGeneration().equals(cluster.getMetadata().getGeneration()));
  }

  /// See [StandInKubelet#takeEvents].
  List<String> takePodEvents() {
    return kubelet.takeEvents();
  }

  /// The image of each Pod.
  List<String> images() {
    return client.pods().list().getItems().stream()
        .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
        .toList();
  }

  /// The directories of the volumes that are labelled as removed.
  List<Path> removedVolumes() {
    return client.persistentVolumeClaims().withLabel("cairn.dev/removed").list().getItems().stream()
        .map(PersistentVolumeClaim::getMetadata)
        .map(metadata -> kubelet.volume(metadata.getName()))
        .toList();
  }

  /// The files of the Secret that the operator has issued for this role.
  TlsConfig credentials(String role) throws IOException {
    var directory = home.resolve("client-" + role);
    kubelet.mountSecret("db-client-" + role, directory);
    return new TlsConfig(
        directory + "/ca.crt", directory + "/tls.crt", directory + "/tls.key", List.of());
  }

  /// A new client, which the caller closes.
  PdAdmin pdAdmin() throws IOException, GeneralSecurityException {
    return new PdAdmin(kubelet.host("db-pd-0"), credentials("admin"));
  }

  void killAndRestartOperator() {
    operator.kill();
    operator.start();
  }

  @Override
  public void close() {
    operator.close();
    kubelet.close();
    client.close();
  }
}
