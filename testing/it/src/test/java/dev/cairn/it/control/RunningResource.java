package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.hosts.Network;
import dev.cairn.rpc.tls.TlsConfig;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// An [OperatedResource] whose servers a [StandInKubelet] runs, with TLS and roles.
final class RunningResource extends OperatedResource {
  static final String PD_ADDRESS = hostName("db-pd-0") + ":2379";

  final StandInKubelet kubelet;
  private final Path home;

  /// @param images the command line of `cairn` in each image
  RunningResource(KubernetesApi api, Network network, Map<String, List<String>> images)
      throws IOException, GeneralSecurityException {
    super(api, network.home().resolve("hosts"));
    home = network.home();
    kubelet = new StandInKubelet(client, network, images);
  }

  static String hostName(String pod) {
    return pod + ".db." + KubernetesApi.NAMESPACE + ".svc.cairn.test";
  }

  @Override
  void syncPods() {
    kubelet.sync();
  }

  @Override
  String describePods() {
    return kubelet.logTails();
  }

  /// Creates the resource and waits until it is ready.
  void deploy(String image, int pds, String storeConfig) throws IOException {
    var spec =
        Map.of(
            "image", image, "pd", Map.of("replicas", pds), "store", Map.of("config", storeConfig));
    create(client.getKubernetesSerialization().asJson(spec));
    awaitReady();
  }

  void setHttpServers(int replicas) {
    patch(
        "{'http': {'replicas': %d, 'config': '%s'}}"
            .formatted(replicas, Builds.HTTP_CONFIG.replace('\'', '`').replace("\n", "\\n")));
  }

  /// Calls the Pod by the name of the Service, which must select it.
  void assertHttpServes(String pod) throws IOException {
    assertThat(pod(pod).getMetadata().getLabels())
        .containsAllEntriesOf(
            client.services().withName("db-http").require().getSpec().getSelector());
    DeployedHttp.assertServes(kubelet.host(pod), "db-http", credentials("app"));
  }

  void awaitReady() {
    await("Ready", "True", "");
  }

  /// Waits for a condition, and fails as soon as a Pod starts or stops.
  void awaitWithoutPodEvents(String type, String status, String message) {
    Runnable check =
        () -> assertThat(takePodEvents()).as("Pod events before '%s'", message).isEmpty();
    await(type, status, message, check);
    check.run();
  }

  /// See [StandInKubelet#takeEvents].
  List<String> takePodEvents() {
    return kubelet.takeEvents();
  }

  /// Takes the Pod events, checks that each stopped Pod was ready again before the next one
  /// stopped, and returns their order.
  List<String> takeRollingRestart() {
    var events = takePodEvents();
    var order =
        events.stream()
            .filter(event -> event.startsWith("stop "))
            .map(event -> event.substring("stop ".length()))
            .toList();
    assertThat(events)
        .containsExactlyElementsOf(
            order.stream()
                .flatMap(pod -> Stream.of("stop " + pod, "start " + pod, "ready " + pod))
                .toList());
    return order;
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
    kubelet.secrets.mount("db-client-" + role, directory);
    return new TlsConfig(
        directory + "/ca.crt", directory + "/tls.crt", directory + "/tls.key", List.of());
  }

  /// A new client of `db-pd-0`, which the caller closes.
  PdAdmin pdAdmin() throws IOException, GeneralSecurityException {
    return new PdAdmin(kubelet.host("db-pd-0"), credentials("admin"));
  }

  @Override
  public void close() {
    super.close();
    kubelet.close();
  }
}
