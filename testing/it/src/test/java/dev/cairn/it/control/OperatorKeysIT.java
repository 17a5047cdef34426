package dev.cairn.it.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.encryption.MasterKeyFile;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The manual's procedures for master keys and certificates, against a real API server and under
/// load.
@Tag("soak")
final class OperatorKeysIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final String FIRST_KEY = "a1".repeat(32);
  private static final String SECOND_KEY = "b2".repeat(32);
  private static final String COPIES = "db-keys-in-use";

  @Test
  void replacesEveryKindOfKeyWithoutAClientError() throws Exception {
    var network = NETWORK.network();
    try (var api = new ApiServer(network.home().resolve("api"));
        var cluster = new RunningResource(api, network, Map.of("new", Builds.current()))) {
      cluster.startOperator(Builds.current());
      cluster.deploy("new", 1, Builds.SHORT_TEST_STORE_CONFIG);
      cluster.takePodEvents();
      var client = network.addHost("client");
      try (var load =
          StrictLoad.startWithLongTimeouts(
              client, RunningResource.PD_ADDRESS, cluster.credentials("app"))) {
        refuseInvalidFields(cluster);
        replaceTheCaAcrossARestart(cluster);
        encrypt(cluster);
        surviveAnOverwrittenSecret(cluster);
        rotate(cluster, api);
        decrypt(cluster);
        revokeLeakedKeys(cluster, client, network.home());
        load.verify();
      }
    }
  }

  private static void refuseInvalidFields(RunningResource cluster) {
    var both = "{'secret': {'name': 'a'}, 'kms': {'keyId': 'a', 'region': 'b'}}";
    for (var key : List.of("null", "{}", both, "{'secret': {'name': '../a'}}")) {
      assertThatThrownBy(() -> cluster.patch("{'encryption': {'masterKey': " + key + "}}"))
          .hasMessageContaining("spec.encryption.masterKey");
    }
  }

  private static void replaceTheCaAcrossARestart(RunningResource cluster) throws Exception {
    var backup = cluster.secret("db-ca");
    var old = cluster.secret("db-client-app");
    cluster.kubelet.secrets.pauseUpdates("db-store-2");
    cluster.patch("{'ca': {'generation': 7, 'clientDelay': '1h'}}");
    cluster.awaitWithoutPodEvents("Ready", "False", "phase trust: db-store-2 has not loaded");
    assertThat(cluster.secret("db-client-app")).containsEntry("tls.crt", old.get("tls.crt"));
    cluster.kubelet.secrets.resumeUpdates();
    cluster.awaitWithoutPodEvents("Ready", "False", "phase trust: applications have 1h");
    var trusted = cluster.secret("db-client-app").get("ca.crt");

    try (var oldAdmin = cluster.pdAdmin()) {
      assertThat(oldAdmin.hasLeader()).isTrue();
      cluster.killOperator();
      cluster.kubelet.secrets.pauseUpdates("db-store-2");
      cluster.patch("{'ca': {'clientDelay': '10s'}}");
      cluster.startOperator(Builds.current());
      cluster.awaitWithoutPodEvents("Ready", "False", "phase reissue: db-store-2 has not loaded");
      cluster.kubelet.secrets.resumeUpdates();
      cluster.awaitWithoutPodEvents("Ready", "True", "");
      assertThat(oldAdmin.hasLeader()).as("an answer for the old CA's certificate").isFalse();
    }
    assertThat(cluster.secret("db-client-app").get("ca.crt")).doesNotContain(old.get("ca.crt"));
    var latest = cluster.secret("db-ca");
    assertThat(trusted).isEqualTo(backup.get("ca.pem") + latest.get("ca.pem"));
    assertThat(latest).doesNotContainKey("ca.key.next");

    cluster.writeSecret("db-ca", backup);
    cluster.awaitWithoutPodEvents("Blocked", "True", "restore the latest db-ca");
    assertThat(cluster.secret("db-pd-0")).containsEntry("ca.pem", latest.get("ca.pem"));
    cluster.writeSecret("db-ca", latest);
    cluster.awaitWithoutPodEvents("Ready", "True", "");
  }

  private static void encrypt(RunningResource cluster) throws Exception {
    cluster.writeSecret("first", Map.of("master.key", FIRST_KEY + "0"));
    cluster.patch("{'encryption': {'masterKey': {'secret': {'name': 'first'}}}}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "the Secret first is malformed");
    cluster.writeSecret("first", Map.of("master.key", FIRST_KEY));
    awaitRestartWith(cluster, "file:" + fingerprint(FIRST_KEY));
  }

  private static void surviveAnOverwrittenSecret(RunningResource cluster) {
    cluster.writeSecret("first", Map.of("master.key", SECOND_KEY));
    cluster.awaitWithoutPodEvents("Blocked", "True", fingerprint(FIRST_KEY));
    cluster.deleteAndAwaitSuccessor("db-store-1");
    cluster.await(
        "the store", () -> assertThat(cluster.takePodEvents()).contains("ready db-store-1"));
  }

  /// The previous key is left only in the operator's copy.
  private static void rotate(RunningResource cluster, ApiServer api) throws Exception {
    cluster.patch(
        "{'encryption': {'previousMasterKey': {'secret': {'name': '%s', 'key': '%s.key'}}}}"
            .formatted(COPIES, fingerprint(FIRST_KEY)));
    awaitRestartWith(cluster, "file:" + fingerprint(SECOND_KEY));
    var visible =
        api.kubectl("get", "-oyaml", "cairnclusters,configmaps,pods,pvc,events")
            + cluster.operatorLog(10_000);
    for (var key : List.of(FIRST_KEY, SECOND_KEY)) {
      var start = key.substring(0, 30);
      assertThat(visible)
          .contains(fingerprint(key))
          .doesNotContain(start, Base64.getEncoder().encodeToString(start.getBytes(UTF_8)));
    }
  }

  private static void decrypt(RunningResource cluster) throws Exception {
    cluster.patch("{'encryption': null}");
    cluster.awaitWithoutPodEvents("Blocked", "True", "to turn encryption off");
    cluster.patch(
        "{'encryption': {'method': 'plaintext', 'masterKey': {'secret': {'name': 'first'}}}}");
    awaitRestartWith(cluster, "");
    assertThat(cluster.secret(COPIES)).containsOnlyKeys(fingerprint(SECOND_KEY) + ".key");
    cluster.patch("{'encryption': null}");
    awaitRestartWith(cluster, "");
    assertThat(cluster.secret(COPIES)).isEmpty();
  }

  private static void revokeLeakedKeys(RunningResource cluster, Host client, Path home)
      throws Exception {
    var backup = cluster.secret("db-ca");
    var server = cluster.secret("db-store-0").get("server.pem");
    var admin = cluster.secret("db-client-admin").get("tls.crt");
    cluster.kubelet.secrets.pauseUpdates("db-store-0");
    cluster.deleteSecretAndAwaitNewKey("db-store-0", "server.key");
    cluster.awaitWithoutPodEvents("Ready", "False", "db-store-0 has not loaded");
    cluster.kubelet.secrets.resumeUpdates();
    try (var leaked = cluster.pdAdmin()) {
      cluster.deleteSecretAndAwaitNewKey("db-client-admin", "tls.key");
      cluster.awaitWithoutPodEvents("Ready", "True", "");
      assertThat(leaked.hasLeader()).isTrue();
      revoke(cluster, client, Files.writeString(home.resolve("server.pem"), server));
      revoke(cluster, client, Files.writeString(home.resolve("admin.pem"), admin));
      assertThat(leaked.hasLeader()).isFalse();
    }
    cluster.writeSecret("db-ca", backup);
    cluster.patch("{'ca': {'clientDelay': '10m'}}");
    cluster.awaitWithoutPodEvents("Ready", "True", "");
    assertThat(cluster.secret("db-store-0")).doesNotContainValue(server);
    assertThat(cluster.secret("db-client-admin")).doesNotContainValue(admin);
  }

  private static void revoke(RunningResource cluster, Host client, Path certificate)
      throws IOException {
    var tls = cluster.credentials("admin");
    var line = new ArrayList<>(Builds.current());
    line.addAll(List.of("cert", "revoke", "" + certificate, "--pd", RunningResource.PD_ADDRESS));
    line.addAll(
        List.of(
            "--ca-path", tls.caPath(), "--cert-path", tls.certPath(), "--key-path", tls.keyPath()));
    try (var command = client.start(line.toArray(String[]::new))) {
      command.awaitSuccess(RealCluster.DEADLINE);
    }
  }

  private static void awaitRestartWith(RunningResource cluster, String keyId) throws Exception {
    cluster.awaitReady();
    assertThat(cluster.takeRollingRestart()).hasSize(4);
    try (var pd = cluster.pdAdmin()) {
      assertThat(pd.get("/encryption").required("master_key").asText()).isEqualTo(keyId);
    }
  }

  private static String fingerprint(String key) {
    return MasterKeyFile.fingerprint(HexFormat.of().parseHex(key));
  }
}
