package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.PdFixture.region;
import static dev.cairn.pd.api.http.PdFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests as pd-ctl sends them: each has its effect, or is refused with the reason. The tests
/// share one PD with three stores and the Regions 10 (up to `m`), 20 (up to `t`) and 30.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PdCtlRoutesTest {
  private PdFixture cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws IOException, InterruptedException {
    cluster = new PdFixture(dir);
    send(
        "POST",
        "/config",
        "{'leader-schedule-limit': 0, 'region-schedule-limit': 0, 'replica-schedule-limit': 0, 'merge-schedule-limit': 0}");
    cluster.put(2, "h2:20160");
    cluster.put(3, "h3:20160");
    cluster.report(cluster.heartbeat(region(10, "", "m", 7, voters(1, 2, 3))));
    cluster.report(cluster.heartbeat(region(20, "m", "t", 7, voters(1, 2, 3))));
    cluster.report(cluster.heartbeat(region(30, "t", "", 7, voters(1, 2, 3))));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void send(String method, String path, String body)
      throws IOException, InterruptedException {
    var response = sendAsPdCtl(method, path, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private HttpResponse<String> sendAsPdCtl(String method, String path, String body)
      throws IOException, InterruptedException {
    return cluster.sendTo(method, HttpApi.API + path, body, "X-Caller-ID", "pd-ctl");
  }

  @Test
  void onlyOtherClientsMaySetAKeyWithoutEffect() throws IOException, InterruptedException {
    var change = "{\"high-space-ratio\": 0.6}";
    assertThat(sendAsPdCtl("POST", "/config", change).statusCode()).isEqualTo(400);
    assertThat(cluster.send("POST", "/config", change).body()).contains("Warning");
    send("POST", "/config", "{'max-merge-region-size': 30}");
    assertThat(cluster.get("/config/schedule").path("max-merge-region-size").asInt()).isEqualTo(30);
  }

  @Test
  void maxReplicasIsRefusedWhileOtherRulesOverrideTheDefaultOne()
      throws IOException, InterruptedException {
    send(
        "POST",
        "/config/rule",
        "{'group_id': 'pd', 'id': 'own', 'index': 1, 'override': true, 'start_key': '', 'end_key': '', 'role': 'voter', 'count': 3}");
    var refused = cluster.send("POST", "/config?strict=true", "{\"max-replicas\": 5}");
    send("DELETE", "/config/rule/pd/own", "");

    assertThat(refused.body()).contains("max-replicas would have no effect");
    send("POST", "/config", "{'max-replicas': 3}");
  }

  @Test
  void storesAreFoundByTheirLabels() throws IOException, InterruptedException {
    send("POST", "/store/1/label", "{'zone': 'east-1'}");
    send("POST", "/store/2/label", "{'zone': 'East-1', 'disk': 'hdd'}");
    send("POST", "/store/3/label", "{'zone': 'west'}");
    assertThat(cluster.get("/labels").findValuesAsText("value"))
        .containsExactlyInAnyOrder("east-1", "hdd", "west");
    assertThat(cluster.get("/labels/stores?name=ZONE&value=%5Eeast").findValuesAsText("id"))
        .containsExactly("1", "2");
    assertThat(cluster.get("/labels/stores?name=disk&value=").findValuesAsText("id"))
        .containsExactly("2");
    assertThat(cluster.get("/labels/stores?name=disk&value=west").path("count").asInt()).isZero();
  }

  @Test
  void aKeyspaceHasTheRegionsOfItsRawAndTransactionalKeys()
      throws IOException, InterruptedException {
    assertThat(cluster.regions("/regions/keyspace/id/0")).containsExactly(20L, 30L);
    assertThat(cluster.regions("/regions/keyspace/id/0?limit=1")).containsExactly(20L);
  }

  @Test
  void aTransferredRegionsOperatorAppearsInTheHistory() throws IOException, InterruptedException {
    send(
        "POST",
        "/operators",
        "{'name': 'transfer-region', 'region_id': 10, 'to_store_ids': [1, 2], 'peer_roles': ['voter', 'leader']}");
    cluster.send("DELETE", "/operators/10", "");
    assertThat(cluster.get("/operators/records?from=1").path(0).asText())
        .startsWith("admin-move-region {remove peer 103 on store 3, transfer leader to store 2}")
        .contains("(finishAt:", ", duration:");
    long tomorrow = cluster.clock.wallMillis() / 1000 + 86_400;
    assertThat(cluster.get("/operators/records?from=" + tomorrow)).isEmpty();
  }

  @Test
  void schedulersAreListedByStatusAndDescribed() throws IOException, InterruptedException {
    send("DELETE", "/schedulers/balance-region-scheduler", "");
    send("POST", "/schedulers/balance-leader-scheduler", "{'delay': 3600}");
    assertThat(cluster.get("/schedulers?status=disabled"))
        .hasToString("[\"balance-region-scheduler\"]");
    var pause = cluster.get("/schedulers?status=paused&timestamp=true").path(0);
    assertThat(pause.path("name").asText()).isEqualTo("balance-leader-scheduler");
    assertThat(
            Duration.between(
                OffsetDateTime.parse(pause.path("paused_at").asText()),
                OffsetDateTime.parse(pause.path("resume_at").asText())))
        .hasHours(1);
    assertThat(status("balance-region-scheduler")).isEqualTo("disabled");
    assertThat(status("balance-leader-scheduler")).isEqualTo("paused");
    send("POST", "/schedulers/balance-leader-scheduler", "{'delay': 0}");
    assertThat(status("balance-leader-scheduler")).isEqualTo("pending");
  }

  private String status(String scheduler) throws IOException, InterruptedException {
    return cluster.get("/schedulers/diagnostic/" + scheduler).path("status").asText();
  }

  @Test
  void theHotSchedulerTakesAMinimumRate() throws IOException, InterruptedException {
    var path = "/scheduler-config/balance-hot-region-scheduler";
    send("POST", path + "/config", "{'min-hot-byte-rate': 5000}");
    assertThat(cluster.get(path + "/list").path("min-hot-byte-rate").asInt()).isEqualTo(5000);
  }

  @Test
  void aRegionsFitIsShownAndBundlesAreDeletedByExpression()
      throws IOException, InterruptedException {
    var bundle =
        "{'group_index': 1, 'group_override': true, 'rules': [{'id': 'r', 'start_key': '%s', 'end_key': '%s', 'role': 'voter', 'count': 1}, {'id': 's', 'start_key': '%1$s', 'end_key': '%2$s', 'role': 'follower', 'count': 1}]}";
    send("POST", "/config/placement-rule/t1", bundle.formatted("6d", "74"));
    send("POST", "/config/placement-rule/t2", bundle.formatted("74", ""));
    var fit = cluster.get("/config/rules/region/20/detail");
    assertThat(fit.path("rule-fits").findValuesAsText("group_id")).containsExactly("t1", "t1");
    assertThat(fit.at("/rule-fits/1/peers")).hasSize(1);
    assertThat(fit.at("/rule-fits/1/peers-different-role")).isEmpty();
    assertThat(fit.path("orphan-peers")).hasSize(1);
    send("DELETE", "/config/placement-rule/%5Et.%2A?regexp", "");
    assertThat(cluster.get("/config/rule_groups").findValuesAsText("id")).containsExactly("pd");
  }

  @Test
  void fixedSettingsAcceptTheirOwnValue() throws IOException, InterruptedException {
    var mode = cluster.get("/config/replication-mode");
    assertThat(mode.path("replication-mode").asText()).isEqualTo("majority");
    send("POST", "/config/replication-mode", mode.toString());
    send(
        "POST",
        "/config/cluster-version",
        "{'cluster-version': %s}".formatted(cluster.get("/config/cluster-version")));
    assertThat(cluster.get("/config/pd-server").path("key-type").asText()).isEqualTo("raw");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET  | /pd/api/v1/regions/readquery?limit=3
          GET  | /pd/api/v1/regions/writequery
          GET  | /pd/api/v1/regions/cpu
          GET  | /pd/api/v1/regions/check/oversized-region
          GET  | /pd/api/v1/regions/check/undersized-region
          GET  | /pd/api/v1/hotspot/buckets
          POST | /pd/api/v1/stores/limit/scene
          POST | /pd/api/v1/scheduler-config/shuffle-region-scheduler/roles
          POST | /pd/api/v1/admin/unsafe/remove-failed-stores/abort
          POST | /pd/api/v1/plugin
          GET  | /pd/api/v2/affinity-groups
          GET  | /pd/api/v2/maintenance
          PUT  | /pd/api/v2/maintenance/tikv/task
          GET  | /pd/api/v2/ms/primary/tso
          GET  | /pd/api/v2/tso/keyspace-groups/0
          GET  | /pd/api/v2/meta-service-groups
          GET  | /resource-manager/api/v1/config/controller
          POST | /resource-manager/api/v1/config/controller
          """)
  void anUnsupportedPathSaysSo(String method, String path)
      throws IOException, InterruptedException {
    var response = cluster.sendTo(method, path, "");
    assertThat(response.body()).contains("is not supported: ");
    assertThat(response.statusCode()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /config | {"key-type": "table"}
          /config | {"pd-server.key-type": "table"}
          /config/cluster-version | {"cluster-version": "7.1.0"}
          /config/replication-mode | {"replication-mode": "dr-auto-sync"}
          /config/replication-mode | {"dr-auto-sync": {"label-key": "zone"}}
          /schedulers | {"name": "random-merge-scheduler"}
          /scheduler-config/balance-hot-region-scheduler/config | {"read-priorities": ["key"]}
          /service-middleware/config | {"audit.enable-audit": "true"}
          /service-middleware/config/rate-limit | {"type": "label", "label": "GetRegions"}
          /admin/unsafe/remove-failed-stores | {"auto-detect": true}
          """)
  void anUnsupportedChangeSaysSo(String path, String body)
      throws IOException, InterruptedException {
    var response = sendAsPdCtl("POST", path, body);
    assertThat(response.body()).contains("not supported");
    assertThat(response.statusCode()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /labels/stores?name=(             | missing closing )
          /labels/stores?name=a%7B999%7D    | at most 256 characters
          /regions/keyspace/id/77           | 77
          /operators/records?from=yesterday | Unix time
          /schedulers/diagnostic/x          | unknown scheduler
          """)
  void aBadQueryIsRefused(String path, String reason) throws IOException, InterruptedException {
    var response = cluster.send("GET", path, "");
    assertThat(response.body()).contains(reason);
    assertThat(response.statusCode()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [1, 2, 3] | []                               | has these peers already
          [1, 2, 9] | []                               | store 9 is unknown
          [1, 1]    | []                               | distinct numbers
          []        | []                               | at least one peer
          [1, 2]    | ["voter"]                        | one role for each
          [1, 2]    | ["voter", "witness"]             | unknown role
          [1, 2]    | ["leader", "leader"]             | only one peer
          [1, 2]    | ["follower", "follower"]         | at least one peer
          [1, 2, 3] | ["leader", "voter", "learner"]   | is not supported
          """)
  void anImpossibleTransferIsRefused(String stores, String roles, String reason)
      throws IOException, InterruptedException {
    var body =
        "{\"name\": \"transfer-region\", \"region_id\": 30, \"to_store_ids\": %s, \"peer_roles\": %s}"
            .formatted(stores, roles);
    var response = cluster.send("POST", "/operators", body);
    assertThat(response.body()).contains(reason);
    assertThat(response.statusCode()).isEqualTo(400);
  }
}
