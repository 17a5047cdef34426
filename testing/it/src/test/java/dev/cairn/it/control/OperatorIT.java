package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.hosts.NetworkExtension;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The operator against a real API server, under load, with an upgrade from release 0.2.
@Tag("soak")
final class OperatorIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();

  @Test
  void deploysGrowsShrinksAndUpgradesWithoutAClientError() throws Exception {
    var network = NETWORK.network();
    var images = Map.of("old", Builds.released(), "new", Builds.current());
    try (var api = new ApiServer(network.home().resolve("api"));
        var cluster = new OperatedCluster(api, network, images)) {
      cluster.deploy("old", 3, Builds.STORE_CONFIG);
      try (var load =
          StrictLoad.start(
              network.addHost("client"), OperatedCluster.PD_ADDRESS, cluster.credentials("app"))) {
        growAndShrink(cluster);
        upgradeAfterMistakes(cluster);
        load.verify();
      }
    }
  }

  private static void growAndShrink(OperatedCluster cluster) {
    cluster.patch("{\"store\": {\"replicas\": 5}}");
    cluster.awaitReady();
    assertThat(cluster.images()).hasSize(8);
    cluster.patch("{\"store\": {\"replicas\": 3}}");
    cluster.awaitReady();
    assertThat(cluster.removedVolumes()).hasSize(2);
  }

  private static void upgradeAfterMistakes(OperatedCluster cluster) {
    cluster.patch("{\"pd\": {\"config\": \"name = 'x'\"}}");
    cluster.await("Blocked", "True", "cannot be set");
    cluster.patch("{\"pd\": {\"config\": \"\"}, \"image\": \"missing\"}");
    cluster.await("Ready", "False", "ErrImagePull");
    cluster.await("Available", "True", "");
    assertThat(cluster.images()).containsOnlyOnce("missing");
    cluster.patch("{\"image\": \"new\"}");
    cluster.await("Ready", "False", "db-store-1");
    cluster.killAndRestartOperator();
    cluster.awaitReady();
    assertThat(cluster.images()).hasSize(6).containsOnly("new");
  }
}
