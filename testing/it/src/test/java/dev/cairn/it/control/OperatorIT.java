package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.NetworkExtension;
import dev.cairn.operator.CairnCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The operator against a real API server, under load, with TLS, roles and API V2.
@Tag("soak")
final class OperatorIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private final Path home = NETWORK.network().home();
  @AutoClose private final ApiServer api = new ApiServer(home.resolve("api"));
  @AutoClose private KubernetesClient client;
  @AutoClose private StandInKubelet kubelet;
  @AutoClose private ExternalProgram operator;

  @Test
  void deploysGrowsShrinksAndUpgradesWithoutAClientError() throws Exception {
    deploy();
    var tls = home.resolve("app");
    kubelet.mountSecret("db-client-app", tls);
    try (var load =
        new StrictLoad(
            NETWORK.network().addHost("client"),
            "db-pd-0.db.shop.svc.cairn.test:2379",
            tls.resolve("ca.crt"),
            tls.resolve("tls.crt"),
            tls.resolve("tls.key"))) {
      patch("{\"store\": {\"replicas\": 5}}");
      await("Ready", "True", "");
      assertThat(images()).hasSize(8);
      patch("{\"store\": {\"replicas\": 3}}");
      await("Ready", "True", "");
      assertThat(client.persistentVolumeClaims().withLabel("cairn.dev/removed").list().getItems())
          .hasSize(2);
      patch("{\"pd\": {\"config\": \"name = 'x'\"}}");
      await("Blocked", "True", "cannot be set");
      patch("{\"pd\": {\"config\": \"\"}, \"image\": \"missing\"}");
      await("Ready", "False", "ErrImagePull");
      await("Available", "True", "");
      assertThat(images()).containsOnlyOnce("missing");
      patch("{\"image\": \"new\"}");
      await("Ready", "False", "db-store-1");
      operator.kill();
      operator.start();
      await("Ready", "True", "");
      assertThat(images()).hasSize(6).containsOnly("new");
      load.verify();
    }
  }

  private void deploy() throws Exception {
    api.start();
    client = api.client();
    kubelet =
        new StandInKubelet(
            client,
            NETWORK.network(),
            Map.of("cairn:0.1.0-SNAPSHOT", Builds.released(), "new", Builds.current()));
    api.kubectl("", "apply", "--warnings-as-errors", "-f", "../../deploy/operator");
    api.kubectl(
        "",
        "apply",
        "--warnings-as-errors",
        "--dry-run=server",
        "-k",
        "../../deploy/kubernetes-roles");
    api.kubectl("", "wait", "--for=condition=Established", "crd", "--all");
    var example =
        Files.readString(Path.of("../../docs/operate/kubernetes.md")).split("```(yaml)?", -1)[1];
    api.kubectl(
        example
            + "    config: |\n"
            + Builds.STORE_CONFIG.indent(6)
            + "  clusterDomain: cairn.test\n",
        "apply",
        "-f",
        "-");
    var line = new ArrayList<>(Builds.java(Builds.current(), Main.class));
    line.add(1, "-Djdk.net.hosts.file=" + home.resolve("hosts"));
    line.add(
        1,
        "-Dkubeconfig="
            + api.kubeconfig(
                "operator", api.kubectl("", "create", "token", "cairn-operator").strip()));
    line.add("operator");
    operator = ExternalProgram.start(line.toArray(String[]::new));
    await("Ready", "True", "");
  }

  private void patch(String spec) {
    api.kubectl(
        "", "patch", "cairncluster", "db", "--type=merge", "-p", "{\"spec\": " + spec + "}");
  }

  private List<String> images() {
    return client.pods().list().getItems().stream()
        .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
        .toList();
  }

  private void await(String type, String status, String message) {
    RealCluster.awaiting(type + " " + status + " " + message)
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(() -> assertThat(operator.isAlive()).as(operator.logTail(20)).isTrue())
        .untilAsserted(() -> {
          kubelet.sync();
          var cluster = client.resources(CairnCluster.class).withName("db").require();
          assertThat(cluster.getStatus()).isNotNull();
          assertThat(cluster.getStatus().conditions())
              .anyMatch(condition ->
                  condition.getType().equals(type)
                      && condition.getStatus().equals(status)
                      && condition.getMessage().contains(message)
                      && condition
                          .getObservedGeneration()
                          .equals(cluster.getMetadata().getGeneration()));
        });
  }
}
