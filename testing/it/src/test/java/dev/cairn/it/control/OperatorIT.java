package dev.cairn.it.control;

import static dev.cairn.it.control.OperatedResource.claim;
import static dev.cairn.it.control.OperatedResource.image;
import static dev.cairn.it.control.RunningResource.hostName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.storage.S3Server;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.NetworkExtension;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The operator against a real API server, under load. It takes over a cluster that the operator of
/// release 0.3 has deployed with the image of the previous release, upgrades it, and follows the
/// manual's procedures.
@Tag("soak")
final class OperatorIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final int GUARD_EXIT_CODE = 86;

  @Test
  void takesOverUpgradesScalesAndRepairsWithoutAClientError() throws Exception {
    var network = NETWORK.network();
    var images =
        Map.of("first", Builds.released(), "second", Builds.released(), "new", Builds.current());
    try (var api = new ApiServer(network.home().resolve("api"));
        var cluster = new RunningResource(api, network, images)) {
      cluster.startOperator(Builds.firstOperator());
      cluster.deploy("first", 3, Builds.STORE_CONFIG);
      var client = network.addHost("client");
      var app = cluster.credentials("app");
      try (var pd = cluster.pdAdmin()) {

        try (var load = StrictLoad.start(client, RunningResource.PD_ADDRESS, app)) {
          takeOverWithAWrongImage(cluster);
          replaceAnEmptiedFoundingMember(cluster, pd);
          upgradeAfterAMistake(cluster);
          takeZonesOnceNodesAreReadable(cluster, api, pd);
          growAndShrinkWithADeadNode(cluster, api);
          load.verify();
        }
        try (var load =
            StrictLoad.startSecondWithLongTimeouts(client, RunningResource.PD_ADDRESS, app)) {
          replaceAnEmptiedStore(cluster, pd);
          replaceADeletedClaim(cluster, pd);
          moveAStoreOffADeadNode(cluster, api, pd);
          replaceAMemberWhoseVolumeWasOnADeadNode(cluster, api, pd);
          scheduleBackups(cluster, pd);
          load.verify();
        }
        pd.assertNoLeadersAreEvicted();
        recoverFromTheLossOfAllPdData(cluster, pd, client);
        refuseToGiveUpAQuorum(cluster);
      }
    }
  }

  private static void takeOverWithAWrongImage(RunningResource cluster) {
    cluster.killOperator();
    cluster.patch("{'image': 'missing'}");
    cluster.startOperator(Builds.current());
    cluster.await("Ready", "False", "ErrImagePull");
    cluster.await("Available", "True", "");
    cluster.takePodEvents();
    assertThat(image(cluster.deleteAndAwaitSuccessor("db-store-1"))).isEqualTo("first");
    cluster.await(
        "the store", () -> assertThat(cluster.takePodEvents()).contains("ready db-store-1"));
    assertThat(cluster.images()).hasSize(6).containsOnlyOnce("missing");

    cluster.patch("{'image': 'second'}");
    cluster.await("the correction", () -> assertThat(cluster.images()).doesNotContain("missing"));
    cluster.await("a member", () -> assertThat(cluster.images()).contains("second"));
    cluster.awaitReady();
    assertThat(cluster.takeRollingRestart()).hasSize(6);
    assertThat(cluster.images()).hasSize(6).containsOnly("second");
  }

  private static void replaceAnEmptiedFoundingMember(RunningResource cluster, PdAdmin pd) {
    var old = pd.memberId("db-pd-2");
    var claim = claim(cluster.pod("db-pd-2"));
    cluster.killOperator();
    cluster.kubelet.emptyVolume(cluster.pod("db-pd-2"));
    awaitRefusal(cluster, "db-pd-2");
    cluster.startOperator(Builds.current());
    cluster.await("Blocked", "True", "add " + claim + " to spec.replace");
    assertThat(cluster.kubelet.volume(claim)).isEmptyDirectory();

    replace(cluster, claim);
    assertThat(pd.memberId("db-pd-2")).isNotEqualTo(old);
  }

  private static void upgradeAfterAMistake(RunningResource cluster) {
    cluster.takePodEvents();
    cluster.patch("{'pd': {'config': 'name = `x`'}, 'image': 'new'}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "cannot be set");
    cluster.patch("{'pd': {'config': ''}}");
    cluster.await("Ready", "False", "db-store-1");
    cluster.killOperator();
    cluster.startOperator(Builds.current());
    cluster.awaitReady();
    cluster.takeRollingRestart();
    assertThat(cluster.images()).hasSize(6).containsOnly("new");
  }

  private static void takeZonesOnceNodesAreReadable(
      RunningResource cluster, ApiServer api, PdAdmin pd) throws IOException {
    assertThat(pd.labels(hostName("db-store-1"))).containsKey("host").doesNotContainKey("zone");
    follow(api, cluster.await("NodesReadable", "False", ""));
    cluster.await("NodesReadable", "True", "");
    cluster.awaitReady();
    assertThat(pd.labels(hostName("db-store-1")))
        .containsEntry("host", cluster.pod("db-store-1").getSpec().getNodeName())
        .containsEntry("zone", "zone-1");
    assertThat(pd.member("db-pd-2").at("/labels/zone").asText()).isEqualTo("zone-2");
    assertThat(pd.locationLabels()).isEqualTo("zone,host");
  }

  /// The Pod is replaced too, so only the operator's annotation tells that the volume had data.
  private static void replaceAnEmptiedStore(RunningResource cluster, PdAdmin pd) {
    long old = storeId(pd, "db-store-0");
    var claim = claim(cluster.pod("db-store-0"));
    cluster.kubelet.emptyVolume(cluster.pod("db-store-0"));
    cluster.deleteAndAwaitSuccessor("db-store-0");
    awaitRefusal(cluster, "db-store-0");
    cluster.await("Degraded", "True", "db-store-0 has lost its data");
    assertThat(cluster.kubelet.volume(claim)).isEmptyDirectory();

    replace(cluster, claim);
    assertThat(storeId(pd, "db-store-0")).isNotEqualTo(old);
  }

  private static void replaceADeletedClaim(RunningResource cluster, PdAdmin pd) {
    long old = storeId(pd, "db-store-1");
    var claim = claim(cluster.pod("db-store-1"));
    cluster.takePodEvents();
    cluster.client.persistentVolumeClaims().withName(claim).delete();
    cluster.awaitWithoutPodEvents("Ready", "False", claim + " of db-store-1 has been deleted");
    cluster.await("Degraded", "True", "add " + claim + " to spec.replace");

    replace(cluster, claim);
    assertThat(storeId(pd, "db-store-1")).isNotEqualTo(old);
  }

  private static void moveAStoreOffADeadNode(RunningResource cluster, ApiServer api, PdAdmin pd)
      throws IOException {
    long id = storeId(pd, "db-store-2");
    var node = cluster.kubelet.powerOffNode(cluster.pod("db-store-2"));
    cluster.await("Blocked", "True", "the node " + node + " is not ready");
    follow(api, cluster.await("Degraded", "True", node));
    cluster.awaitReady();
    cluster.await("Degraded", "False", "");
    assertThat(storeId(pd, "db-store-2")).isEqualTo(id);
    assertThat(pd.labels(hostName("db-store-2")).get("host")).isNotNull().isNotEqualTo(node);
  }

  private static void replaceAMemberWhoseVolumeWasOnADeadNode(
      RunningResource cluster, ApiServer api, PdAdmin pd) throws IOException {
    var old = pd.memberId("db-pd-1");
    var claim = claim(cluster.pod("db-pd-1"));
    var node = cluster.kubelet.powerOffNodeWithVolume(cluster.pod("db-pd-1"));
    follow(api, cluster.await("Degraded", "True", node));
    cluster.await("Degraded", "True", "add " + claim + " to spec.replace");

    replace(cluster, claim);
    assertThat(pd.memberId("db-pd-1")).isNotEqualTo(old);
  }

  private static void growAndShrinkWithADeadNode(RunningResource cluster, ApiServer api)
      throws IOException {
    int removed = cluster.removedVolumes().size();
    cluster.patch("{'store': {'replicas': 5}}");
    cluster.awaitReady();
    assertThat(cluster.images()).hasSize(8);
    var node = cluster.kubelet.powerOffNode(cluster.pod("db-store-4"));
    cluster.patch("{'store': {'replicas': 3}}");
    cluster.awaitReady();
    assertThat(cluster.removedVolumes()).hasSize(removed + 2);
    assertThat(cluster.pod("db-store-4").isMarkedForDeletion()).isTrue();
    follow(api, cluster.await("Degraded", "True", node));
  }

  private static void recoverFromTheLossOfAllPdData(
      RunningResource cluster, PdAdmin pd, Host client) throws IOException {
    var admin = cluster.credentials("admin");
    var address = RunningResource.PD_ADDRESS;
    cairn(
        client,
        admin,
        "raw",
        "put",
        "--pd",
        address,
        "--keyspace",
        "DEFAULT",
        "before",
        "the loss");
    long store = storeId(pd, "db-store-0");
    var members = Stream.of("db-pd-0", "db-pd-1", "db-pd-2").map(cluster::pod).toList();
    members.forEach(cluster.kubelet::emptyVolume);
    cluster.await("Degraded", "True", "has lost its data");

    var claims = members.stream().map(pod -> "'" + claim(pod) + "'").toList();
    cluster.patch("{'replace': " + claims + "}");
    cluster.await("an empty PD", () -> assertThat(pd.hasLeader()).isTrue());
    cairn(client, admin, "pd-recover", "--endpoints", "https://" + address, "--wait", "180");
    cairn(client, admin, "pd-recover", "--endpoints", "https://" + address, "--resume");

    cluster.awaitReady();
    cluster.await("Degraded", "False", "");
    assertThat(storeId(pd, "db-store-0")).isEqualTo(store);
    assertThat(pd.locationLabels()).isEqualTo("zone,host");
    assertThat(
            cairn(client, admin, "raw", "get", "--pd", address, "--keyspace", "DEFAULT", "before"))
        .contains("the loss");
  }

  private static String cairn(Host host, TlsConfig tls, String... arguments) {
    var line = new ArrayList<>(Builds.current());
    line.addAll(List.of(arguments));
    line.addAll(
        List.of(
            "--ca-path", tls.caPath(), "--cert-path", tls.certPath(), "--key-path", tls.keyPath()));
    try (var command = host.start(line.toArray(String[]::new))) {
      return command.awaitSuccess(RealCluster.DEADLINE.multipliedBy(2));
    }
  }

  private static void refuseToGiveUpAQuorum(RunningResource cluster) {
    int removed = cluster.removedVolumes().size();
    var first = cluster.pod("db-store-0");
    var second = cluster.pod("db-store-1");
    cluster.kubelet.powerOffNode(first);
    cluster.kubelet.powerOffNode(second);
    cluster.patch("{'replace': ['%s', '%s']}".formatted(claim(first), claim(second)));
    cluster.await("Blocked", "True", "have no quorum without");
    assertThat(cluster.removedVolumes()).hasSize(removed);
  }

  private static void scheduleBackups(RunningResource cluster, PdAdmin pd) throws IOException {
    var network = NETWORK.network();
    try (var s3 = S3Server.start(network.home(), network.testJvm().ipv4())) {
      cluster.patch("{'backup': {'storage': '" + s3.url("db") + "', 'rate-limit': 0}}");
      cluster.awaitReady();
      cluster.await(
          "a verified backup",
          () -> assertThat(pd.get("/backup-schedule").hasNonNull("last_backup")).isTrue());
      cluster.patch("{'backup': null}");
      cluster.awaitReady();
      assertThat(pd.get("/backup-schedule").path("state").asText()).isEqualTo("none");
    }
  }

  private static void awaitRefusal(RunningResource cluster, String pod) {
    cluster.await(
        "the refusal to start " + pod,
        () ->
            assertThat(cluster.kubelet.lastExitCode(cluster.pod(pod))).isEqualTo(GUARD_EXIT_CODE));
  }

  private static void replace(RunningResource cluster, String claim) {
    cluster.patch("{'replace': ['" + claim + "']}");
    cluster.awaitReady();
    cluster.await("Degraded", "False", "");
  }

  /// Runs the command that a condition's message quotes, which the manual must have too.
  private static void follow(ApiServer api, String message) throws IOException {
    var command = message.split("'kubectl |'", -1)[1];
    assertThat(Files.readString(OperatedResource.MANUAL))
        .contains(command.replaceAll("node node-\\S+", "node NODE"));
    api.kubectl(command.split(" ", -1));
  }

  private static long storeId(PdAdmin pd, String pod) {
    return pd.store(hostName(pod)).at("/store/id").asLong();
  }
}
