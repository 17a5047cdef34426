package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.history.MachineId;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The operator against a [FakeApiServer], with one PD and under load. The soak tier adds the
/// warm-up of servers, an HTTP server and a new CA.
@Tag("seeded")
final class ShortOperatorIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final String ADDED_STORE = RunningResource.hostName("db-store-3");
  private static final String BACKUP_KEY = "c3".repeat(32);
  private static final Map<String, String> MASTER_KEY = Map.of("master.key", "a1".repeat(32));

  @Test
  void deploysGrowsShrinksAndChangesImageAndKeysWithoutAClientError() throws Exception {
    var network = NETWORK.network();
    var newImage = TestSize.IS_SOAK ? Builds.currentWithWarmUp() : Builds.current();
    var images = Map.of("old", Builds.current(), "new", newImage);
    try (var api = new FakeApiServer(network.home());
        var cluster = new RunningResource(api, network, images)) {
      cluster.startOperator(Builds.current());
      cluster.deploy("old", 1, Builds.SHORT_TEST_STORE_CONFIG);
      assertThat(cluster.takePodEvents()).noneMatch(event -> event.startsWith("stop"));
      try (var pd = cluster.pdAdmin();
          var load =
              StrictLoad.startWithLongTimeouts(
                  network.addHost("client"),
                  RunningResource.PD_ADDRESS,
                  cluster.credentials("app"))) {
        grow(cluster, pd);
        refuseHarmfulChanges(cluster);
        shrinkOnlyAfterTheDrain(cluster, pd);
        refuseAMissingBackupKey(
            cluster, "s3://bucket/db?endpoint=http://" + RunningResource.PD_ADDRESS);
        refuseAnInvalidSpec(cluster);
        refuseAMissingMasterKey(cluster);
        replacePodsOneAtATime(cluster);
        assertThat(cluster.secret("db-backup-keys")).containsValue(BACKUP_KEY + "\n");
        assertThat(cluster.pod("db-store-0").getSpec().getVolumes())
            .anyMatch(volume -> volume.getName().equals("backup-keys"));
        assertThat(List.of("db-store-0", "db-store-1"))
            .map(name -> cluster.pod(name).getSpec().getContainers().getFirst().getEnv().getFirst())
            .allMatch(id -> id.getName().equals(MachineId.VARIABLE) && !id.getValue().isEmpty())
            .doesNotHaveDuplicates();
        assertThat(pd.get("/encryption").path("method").asText()).isEqualTo("aes256-ctr");
        pd.assertNoLeadersAreEvicted();
        refuseAnOverwrittenMasterKey(cluster);
        cluster.deleteSecretAndAwaitNewKey("db-client-app", "tls.key");

        load.verify();
        if (TestSize.IS_SOAK) {
          addAndRemoveAnHttpServer(cluster);
          listTokensWithANewCa(cluster);
        }
      } catch (AssertionError failure) {
        failure.addSuppressed(new AssertionError(cluster.operatorLog(60) + cluster.describePods()));
        throw failure;
      }
    }
  }

  private static void addAndRemoveAnHttpServer(RunningResource cluster) throws IOException {
    cluster.setHttpServers(1);
    cluster.awaitReady();
    cluster.assertHttpServes("db-http-0");

    cluster.setHttpServers(0);
    cluster.awaitReady();
    assertThat(cluster.takePodEvents())
        .containsExactly("start db-http-0", "ready db-http-0", "stop db-http-0");
    assertThat(cluster.client.services().withName("db-http").get()).isNull();
  }

  private static void listTokensWithANewCa(RunningResource cluster) throws IOException {
    var tls = cluster.credentials("admin");
    var line = new ArrayList<>(Builds.current());
    line.addAll(
        List.of(
            "token",
            "create",
            "intruder",
            "--timeout=60",
            "--pd=" + RunningResource.PD_ADDRESS,
            "--ca-path=" + tls.caPath(),
            "--cert-path=" + tls.certPath(),
            "--key-path=" + tls.keyPath()));
    try (var command = cluster.kubelet.host("db-pd-0").start(line.toArray(String[]::new))) {
      command.awaitSuccess(RealCluster.DEADLINE);
    }
    cluster.patch("{'ca': {'generation': 2}}");
    cluster.awaitWithoutPodEvents("HasTokens", "True", "(intruder)");
  }

  private static void grow(RunningResource cluster, PdAdmin pd) {
    cluster.patch("{'store': {'replicas': 4}, 'leaderZone': 'zone-1'}");
    cluster.awaitReady();
    assertThat(cluster.takePodEvents()).containsExactly("start db-store-3", "ready db-store-3");
    assertThat(pd.labels(ADDED_STORE))
        .containsEntry("zone", "zone-3")
        .containsEntry("host", cluster.pod("db-store-3").getSpec().getNodeName());
    assertThat(pd.get("/config/replicate").path("leader-zone").asText()).isEqualTo("zone-1");
    pd.moveReplicaTo(ADDED_STORE);
  }

  private static void refuseHarmfulChanges(RunningResource cluster) {
    cluster.patch("{'store': {'replicas': null, 'config': null}}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "data has api-version = 2");
    cluster.awaitWithoutPodEvents("Blocked", "True", "spec.store.replicas is omitted");
    var config = Builds.SHORT_TEST_STORE_CONFIG.replace('"', '`').replace("\n", "\\n");
    cluster.patch("{'store': {'replicas': 4, 'config': '" + config + "'}}");
  }

  private static void shrinkOnlyAfterTheDrain(RunningResource cluster, PdAdmin pd) {
    pd.pauseDraining();
    cluster.patch("{'store': {'replicas': 3}}");
    cluster.awaitWithoutPodEvents("Ready", "False", PdAdmin.DRAINING_PAUSED);
    assertThat(cluster.removedVolumes()).isEmpty();

    pd.resumeDraining();
    cluster.awaitReady();
    assertThat(pd.state(ADDED_STORE)).isEqualTo("Tombstone");
    assertThat(cluster.takePodEvents()).containsExactly("stop db-store-3");
    assertThat(cluster.removedVolumes()).hasSize(1);
    assertThat(cluster.removedVolumes().getFirst().resolve("data/CAIRN")).exists();
  }

  private static void refuseAMissingBackupKey(RunningResource cluster, String storage) {
    // The edge node lacks the stores' API version, so the change does not begin.
    cluster.patch(
        "{'edge': {'replicas': 1}, 'backup': {'storage': '" + storage + "', 'key-secret': 'b'}}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "the Secret b does not exist");
    cluster.writeSecret("b", Map.of("backup.key", BACKUP_KEY));
    cluster.awaitWithoutPodEvents("Blocked", "True", "db-edge-0");
  }

  private static void refuseAnInvalidSpec(RunningResource cluster) {
    cluster.patch("{'pd': {'config': 'name = `x`'}, 'image': 'new', 'backup': null, 'edge': null}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "cannot be set");
  }

  private static void refuseAMissingMasterKey(RunningResource cluster) {
    cluster.patch(
        "{'pd': {'config': ''}, 'encryption': {'masterKey': {'secret': {'name': 'key'}}}}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "the Secret key does not exist");
  }

  private static void replacePodsOneAtATime(RunningResource cluster) {
    cluster.writeSecret("key", MASTER_KEY);
    cluster.awaitReady();
    assertThat(cluster.images()).hasSize(4).containsOnly("new");
    assertThat(cluster.takeRollingRestart())
        .startsWith("db-pd-0")
        .containsExactlyInAnyOrder("db-pd-0", "db-store-0", "db-store-1", "db-store-2");
  }

  private static void refuseAnOverwrittenMasterKey(RunningResource cluster) {
    cluster.writeSecret("key", Map.of("master.key", "b2".repeat(32)));
    cluster.awaitWithoutPodEvents("Blocked", "True", "lacks the master key");
    cluster.writeSecret("key", MASTER_KEY);
  }
}
