package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The operator's HTTP servers, against a real API server.
@Tag("soak")
final class OperatorHttpIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();

  @Test
  void theyStartDuringAnUpgradeAndAreChangedOneAtATime() throws Exception {
    var network = NETWORK.network();
    var images = Map.of("old", Builds.released(), "new", Builds.current());
    try (var api = new ApiServer(network.home().resolve("api"));
        var cluster = new RunningResource(api, network, images)) {
      cluster.startOperator(Builds.current());
      cluster.deploy("old", 1, Builds.SHORT_TEST_STORE_CONFIG);
      cluster.setHttpServers(2);

      cluster.patch("{'image': 'new'}");
      cluster.awaitReady();
      cluster.assertHttpServes("db-http-0");
      cluster.takePodEvents();

      cluster.patch("{'http': {'annotations': {'a': 'b'}, 'names': ['api.example.com']}}");
      cluster.awaitReady();
      assertThat(cluster.takeRollingRestart()).containsExactly("db-http-0", "db-http-1");
      DeployedHttp.assertServes(
          cluster.kubelet.host("db-http-1"), "api.example.com", cluster.credentials("app"));

      aWrongSettingReachesOnlyOnePod(cluster);
      cluster.setHttpServers(1);
      cluster.patch("{'ca': {'generation': 2, 'clientDelay': '1s'}}");
      cluster.awaitReady();
      cluster.assertHttpServes("db-http-0");
      assertThat(api.kubectl("get", "pods,configmaps,secrets,pvc"))
          .contains("db-http-0")
          .doesNotContain("db-http-1");
    }
  }

  private static void aWrongSettingReachesOnlyOnePod(RunningResource cluster) throws IOException {
    cluster.patch("{'http': {'config': 'keyspce = `a`'}}");
    cluster.await("Ready", "False", "db-http-0: failing");
    assertThat(cluster.takePodEvents()).noneMatch(event -> event.endsWith("db-http-1"));
    cluster.deleteAndAwaitSuccessor("db-http-1");
    cluster.await(
        "its successor", () -> assertThat(cluster.takePodEvents()).contains("ready db-http-1"));
    cluster.assertHttpServes("db-http-1");
  }
}
