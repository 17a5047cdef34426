package dev.cairn.compat.data;

import static dev.cairn.compat.data.ApplicationData.KEYSPACE;
import static dev.cairn.compat.data.LocalServers.cairn;
import static dev.cairn.compat.data.LocalServers.ctl;
import static dev.cairn.compat.data.OperationsData.NOW;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.pd.PdServer;
import dev.cairn.rpc.placement.AccessToken;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/// Reads what [OperationsFixtureWriter] wrote with each release, and repeats the release's HTTP
/// requests on that data.
@ParameterizedClass
@FieldSource("dev.cairn.compat.data.Releases#WITH_OPERATIONS")
@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
@Tag("full")
final class ReleasedOperationsTest {
  /// Generated clients sent this default, and so shortened a lease whose length they had omitted.
  private static final String CORRECTED_FACT =
      "$.paths./v1/lock/renew.post.requestBody.content.application/json.schema.properties.lease_seconds.default number";

  @Parameter private String release;
  @TempDir private Path temp;
  private Path root;

  @BeforeEach
  void unpack() throws IOException {
    root = Releases.unpack(release, "operations.zip", "V2", temp);
  }

  @Test
  void theEncryptedDirectoriesOpenWithEveryRecordAndTheHttpResponsesAreKept()
      throws IOException, InterruptedException {
    for (var server : List.of("pd", "store")) {
      var directory = root.resolve(server);
      assertThat(directory.resolve("KEYS")).exists();
      assertThat(Revocations.load(Tls.NONE, SystemEnv.create().disk(), directory).keys())
          .isEqualTo(OperationsData.REVOKED);
    }
    // Leaves PD only the record in its metadata.
    Files.delete(root.resolve("pd/REVOKED_KEYS"));
    try (var cluster = OperationsData.start(root, NOW);
        var client = FeatureData.connect(cluster, "DEFAULT");
        var http = new HttpResponses(cluster)) {
      checkPairs(client, "", 3);
      checkResponses(http);
      assertThat(http.send(OperationsData.APPLIED_PUT)).contains("$.repeated true");
      assertThat(http.send(OperationsData.FAILED_COMMIT)).contains("$.error \"condition_failed\"");
      checkCredentials(cluster);
      checkBreak(client);
      checkGateway(new GatewayData(root, client));
      checkRestores(cluster, client);
      checkFencesAndRawCheckpoint(cluster);
    }
  }

  /// Without a store, which would write to the recorded path.
  @Test
  void pdKeepsTheBackupSchedule() {
    var config = LocalServers.pd(root.resolve("pd-with-schedule"), OperationsData.encryption(root));
    try (var pd = PdServer.start(LocalServers.envAt(NOW), config)) {
      eventually(() -> {
        var status = new ObjectMapper().readTree(get(pd, "backup-schedule"));
        assertThat(
                List.of(
                    "/schedule/storage",
                    "/schedule/interval",
                    "/schedule/retention",
                    "/backups",
                    "/log/owned"))
            .map(field -> status.at(field).asText())
            .containsExactly("local:///mnt/V2/scheduled", "2d", "9d", "1", "true");
      });
    }
  }

  private void checkResponses(HttpResponses http) throws IOException, InterruptedException {
    var exchanges = Files.readString(Releases.directory(release).resolve("http.txt")).strip();
    for (var exchange : exchanges.split("\n\n", -1)) {
      var lines = exchange.lines().toList();
      if (exchange.startsWith("pd GET ") || exchange.startsWith("store GET ")) {
        // Some fields appear with the first heartbeats.
        eventually(() -> checkResponse(http, lines));
      } else {
        checkResponse(http, lines);
      }
    }
  }

  private static void checkResponse(HttpResponses http, List<String> exchange)
      throws IOException, InterruptedException {
    var facts = http.send(exchange.getFirst());
    assertThat(
            exchange.stream()
                .skip(1)
                .filter(fact -> !facts.contains(fact) && !fact.equals(CORRECTED_FACT)))
        .as("what the response to %s has lost", exchange.getFirst())
        .isEmpty();
  }

  private void checkCredentials(FixtureCluster cluster) throws IOException {
    var id = AccessTokens.id(Files.readString(root.resolve("token")));
    assertThat(new AccessTokens(cluster.client.pd()).find(id))
        .containsExactly(new AccessToken(id, "app", null));
    eventually(() ->
        assertThat(RevokedKeys.fromJson(get(cluster.pd, "tls/revoked")))
            .isEqualTo(OperationsData.REVOKED));
  }

  private void checkBreak(CairnClient client) throws IOException {
    var position = Files.readString(root.resolve("watch-position")).split("@", 2);
    var options = WatchOptions.from(Long.parseLong(position[0]), position[1]);
    assertThatThrownBy(
            () -> {
              try (var watch = client.watch(Range.prefix("destroyed"), options)) {
                var _ = watch.poll(LocalServers.TIMEOUT);
              }
            })
        .hasMessageContaining("UnsafeDestroyRange");
  }

  private static void checkGateway(GatewayData gateway) {
    assertThat(gateway.store.kept().list())
        .map(kept -> kept.message().topic() + " " + new String(kept.message().payload(), UTF_8))
        .containsExactly("meters/m2 short");
    assertThat(gateway.latest.format().toStringUtf8()).contains("load{device=\"web-1\"} 0.5");
  }

  private void checkRestores(FixtureCluster cluster, CairnClient client) {
    cairn(
        cluster.pd,
        "restore point --to latest --prefix scheduled/ --storage " + root.resolve("scheduled"));
    checkPairs(client, "scheduled/", 2);
    for (var backup : List.of("br-raw", "br-txn")) {
      cairn(
          cluster.pd,
          "restore full --source-format v2 --prefix "
              + backup
              + "/ --storage "
              + root.resolve(backup));
    }
    assertThat(ApplicationData.readRaw(client, "br-raw/")).isEqualTo(ApplicationData.after(1));
    assertThat(ApplicationData.readTxn(client, "br-txn/")).isEqualTo(ApplicationData.after(1));
  }

  private static void checkFencesAndRawCheckpoint(FixtureCluster cluster) {
    assertThat(ctl(cluster.pd, "fence"))
        .containsPattern("shop-standby +standby ")
        .containsPattern("moved +cut-over ");
    var replicate = FeatureData.replicate(cluster, KEYSPACE);
    // The status fails, because no replicator runs.
    assertThatThrownBy(() -> cairn(replicate + " --status")).hasMessageContaining(" s, raw keys ");
    try (var standby = FeatureData.connect(cluster, KEYSPACE + "-standby")) {
      assertThatThrownBy(() -> standby.raw().put("refused", "3")).hasMessageContaining("standby");
      cairn(replicate + " --cut-over");
      assertThat(standby.raw().scan(Range.all()).toList())
          .containsExactly(KeyValue.of("copied", "1"), KeyValue.of("missed", "2"));
    }
  }

  private static void checkPairs(CairnClient client, String prefix, int steps) {
    assertThat(ApplicationData.readRaw(client, prefix)).isEqualTo(ApplicationData.after(steps));
    assertThat(ApplicationData.readTxn(client, prefix)).isEqualTo(ApplicationData.after(steps));
  }

  private static String get(PdServer pd, String route) throws IOException {
    try (var http = JsonHttpClient.local(LocalServers.TIMEOUT)) {
      return http.send(
              "GET", URI.create("http://" + pd.clientAddress() + "/pd/api/v1/" + route), null)
          .body();
    }
  }

  private static void eventually(ThrowingRunnable check) {
    await().pollDelay(Duration.ZERO).atMost(LocalServers.TIMEOUT).untilAsserted(check);
  }
}
