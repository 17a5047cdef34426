package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.config.PdConfig;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scheduling routes and JSON that PD's tools use, on a cluster with one store and one Region.
final class SchedulingOverHttpTest {
  private static final String GO_AGENT = "Go-http-client/1.1";

  private final HttpClient web = HttpClient.newHttpClient();

  @TempDir private Path dir;
  private PdServer pd;

  @BeforeEach
  void start() {
    pd = open();
    var channel = ManagedChannelBuilder.forTarget(pd.clientAddress()).usePlaintext().build();
    try {
      var _ =
          PDGrpc.newBlockingStub(channel)
              .bootstrap(
                  BootstrapRequest.newBuilder()
                      .setHeader(RequestHeader.newBuilder().setClusterId(pd.clusterId()))
                      .setStore(Store.newBuilder().setId(1).setAddress("h1:20160"))
                      .setRegion(
                          Region.newBuilder()
                              .setId(2)
                              .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
                              .addPeers(Peer.newBuilder().setId(3).setStoreId(1)))
                      .build());
    } finally {
      channel.shutdownNow();
    }
  }

  private PdServer open() {
    return PdServer.start(SystemEnv.create(), PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
  }

  @AfterEach
  void stop() {
    pd.close();
    web.close();
  }

  private JsonNode send(int status, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + "/pd/api/v1" + path);
    var request =
        HttpRequest.newBuilder(uri)
            .version(HttpClient.Version.HTTP_1_1)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    var response = web.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(path + " " + response.body()).isEqualTo(status);
    return new ObjectMapper().readTree(response.body());
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    return send(200, "GET", path, "");
  }

  @Test
  void settingsAreShownWithTheirUsualNamesAndForms() throws IOException, InterruptedException {
    var schedule = get("/config/schedule");
    assertThat(schedule.path("leader-schedule-limit").intValue()).isEqualTo(4);
    assertThat(schedule.path("region-schedule-limit").intValue()).isEqualTo(2048);
    assertThat(schedule.path("replica-schedule-limit").intValue()).isEqualTo(64);
    assertThat(schedule.path("merge-schedule-limit").intValue()).isEqualTo(8);
    assertThat(schedule.path("hot-region-schedule-limit").intValue()).isEqualTo(4);
    assertThat(schedule.path("max-merge-region-size").intValue()).isEqualTo(54);
    assertThat(schedule.path("max-store-down-time").asText()).isEqualTo("30m0s");
    assertThat(schedule.path("split-merge-interval").asText()).isEqualTo("1h0m0s");
    assertThat(schedule.path("low-space-ratio").doubleValue()).isEqualTo(0.8);
    assertThat(schedule.path("leader-schedule-policy").asText()).isEqualTo("count");
    var replication = get("/config/replicate");
    assertThat(replication.path("max-replicas").intValue()).isEqualTo(3);
    assertThat(replication.path("location-labels").asText()).isEmpty();
    assertThat(get("/config").path("schedule")).isEqualTo(schedule);
    assertThat(get("/config").path("replication")).isEqualTo(replication);
  }

  @Test
  void changesFollowTheRulesOfTheFile() throws IOException, InterruptedException {
    // As `cairn ctl config set` sends it.
    send(200, "POST", "/config", "{\"max-merge-region-size\":\"32\"}");
    send(400, "POST", "/config", "{\"max-merge-region-size\":\"54B\"}");
    assertThat(get("/config/schedule").path("max-merge-region-size").intValue()).isEqualTo(32);
    assertThat(send(200, "POST", "/config", "{\"max-pending-peer-count\":8}").asText())
        .endsWith("no effect in Cairn: schedule.max-pending-peer-count");
    var ignored = "{\"schedule.max-pending-peer-count\":8}";
    assertThat(send(409, "POST", "/config", ignored, "User-Agent", GO_AGENT).asText())
        .as("TiDB shows only the body of an error")
        .endsWith("no effect in Cairn: schedule.max-pending-peer-count");
    send(200, "POST", "/config", "{\"schedule.leader-schedule-limit\":4}", "User-Agent", GO_AGENT);
    send(200, "POST", "/config", ignored, "User-Agent", GO_AGENT, "X-Caller-ID", "br");
    send(200, "POST", "/config?ttlSecond=0", ignored, "User-Agent", GO_AGENT);
    send(400, "POST", "/config", "{\"security.encryption.data-encryption-method\":\"sm4-ctr\"}");
  }

  @Test
  void settingsSurviveARestart() throws IOException, InterruptedException {
    send(
        200,
        "POST",
        "/config",
        "{\"schedule.max-merge-region-size\":20,\"max-replicas\":5,\"location-labels\":\"zone,host\"}");
    send(200, "POST", "/config/schedule", "{\"max-store-down-time\":\"45m0s\"}");
    pd.close();
    pd = open();
    assertThat(get("/config/schedule").path("max-merge-region-size").intValue()).isEqualTo(20);
    assertThat(get("/config/schedule").path("max-store-down-time").asText()).isEqualTo("45m0s");
    assertThat(get("/config/replicate").path("max-replicas").intValue()).isEqualTo(5);
    assertThat(get("/config/replicate").path("location-labels").asText()).isEqualTo("zone,host");
  }

  @Test
  void ttlOverridesAreSeparateFromPermanentSettings() throws IOException, InterruptedException {
    // As BR does it.
    var quiet = "{\"schedule.merge-schedule-limit\":0,\"schedule.max-merge-region-size\":0}";
    send(200, "POST", "/config?ttlSecond=300", quiet);
    assertThat(get("/config/schedule").path("merge-schedule-limit").intValue()).isEqualTo(8);
    pd.close();
    pd = open();
    assertThat(get("/config").path("schedule-for-now").path("merge-schedule-limit").asText())
        .startsWith("0 for another 2");
    var change = "{\"merge-schedule-limit\":4}";
    assertThat(send(400, "POST", "/config/schedule", change).asText())
        .contains("need to clean up TTL first for schedule.merge-schedule-limit");
    send(200, "POST", "/config?ttlSecond=0", quiet);
    assertThat(get("/config").has("schedule-for-now")).isFalse();
    send(200, "POST", "/config/schedule", change);
    send(400, "POST", "/config?ttlSecond=-1", quiet);
    send(400, "POST", "/config?ttlSecond=5", "{\"max-replicas\":5}");
  }

  @Test
  void theRequestsWithWhichBrPreparesARestoreSucceed() throws IOException, InterruptedException {
    assertThat(get("/config/cluster-version").asText()).matches("\\d+\\.\\d+\\.\\d+");
    assertThat(get("/stats/region?start_key=&end_key=&count").path("count").isNumber()).isTrue();
    assertThat(get("/store/1").at("/status/available").asText()).matches("[0-9.]+([KMGT]i)?B");
    var before = get("/config/schedule");
    // BR multiplies these by the number of stores, and crashes on any other type.
    for (var key :
        List.of("leader-schedule-limit", "region-schedule-limit", "max-snapshot-count")) {
      assertThat(before.path(key).isNumber()).as(key).isTrue();
    }
    var paused =
        """
        {"schedule.max-merge-region-keys": 0, "schedule.max-merge-region-size": 0,
         "schedule.merge-schedule-limit": 0, "schedule.leader-schedule-limit": 12,
         "schedule.region-schedule-limit": 40, "schedule.max-snapshot-count": 40,
         "schedule.enable-location-replacement": "false",
         "schedule.max-pending-peer-count": 2147483647}
        """;
    var rule =
        """
        {"id": "0b5f9c1e-7d0a-4c57-9f0e-3a1b2c4d5e6f", "index": 0, "rule_type": "key-range",
         "labels": [{"key": "schedule", "value": "deny", "ttl": "5m0s"}],
         "data": [{"start_key": "7400000000000000f8", "end_key": "7500000000000000f8"}]}
        """;
    send(200, "POST", "/config?ttlSecond=300", paused, "User-Agent", GO_AGENT);
    send(200, "POST", "/config/region-label/rule", rule);
    for (var name : get("/schedulers")) {
      send(200, "POST", "/schedulers/" + name.asText(), "{\"delay\":300}");
      send(200, "POST", "/schedulers/" + name.asText(), "{\"delay\":0}");
    }
    send(200, "POST", "/admin/reset-ts", "{\"tso\":\"1\",\"force-use-larger\":true}");
    send(
        200,
        "PATCH",
        "/config/region-label/rules",
        "{\"sets\":null,\"deletes\":[\"0b5f9c1e-7d0a-4c57-9f0e-3a1b2c4d5e6f\"]}");
    send(200, "POST", "/config?ttlSecond=0", paused, "User-Agent", GO_AGENT);
    assertThat(get("/config/region-label/rules")).isEmpty();
    assertThat(get("/config").has("schedule-for-now")).isFalse();
    assertThat(get("/config/schedule")).isEqualTo(before);
  }

  @Test
  void storeLabelsCanBeMatchedStrictly() throws IOException, InterruptedException {
    send(200, "POST", "/store/1/label", "{\"zone\":\"a\"}");
    send(200, "POST", "/config", "{\"location-labels\":\"zone\",\"strictly-match-label\":true}");
    assertThat(send(400, "POST", "/store/1/label", "{\"rack\":\"7\"}").asText())
        .contains("store 1 has the labels [rack, zone]")
        .contains("requires exactly the location-labels [zone]");
    send(200, "POST", "/store/1/label", "{\"engine\":\"tiflash\"}");
    send(200, "POST", "/config", "{\"strictly-match-label\":false}");
    send(200, "POST", "/store/1/label", "{\"rack\":\"7\"}");
  }

  @Test
  void invalidSettingsRejectTheWholeRequestWithTheReason()
      throws IOException, InterruptedException {
    var bad = "{\"leader-schedule-limit\":9,\"max-replicas\":99}";
    assertThat(send(400, "POST", "/config", bad).asText()).contains("between 1 and 15");
    var unknown = "{\"leader-schedule-limit\":9,\"leader-shedule-limit\":9}";
    assertThat(send(400, "POST", "/config", unknown).asText()).contains("did you mean");
    assertThat(send(400, "POST", "/config", "{").asText()).contains("must be JSON");
    assertThat(send(400, "POST", "/config", "").asText())
        .contains("an object with at least one setting");
    assertThat(get("/config/schedule").path("leader-schedule-limit").intValue()).isEqualTo(4);
  }

  @Test
  void schedulersAreAddedRemovedAndPaused() throws IOException, InterruptedException {
    assertThat(get("/schedulers").toString())
        .isEqualTo(
            "[\"balance-hot-region-scheduler\",\"balance-leader-scheduler\",\"balance-region-scheduler\","
                + "\"evict-slow-store-scheduler\",\"evict-stopping-store-scheduler\"]");
    var evict = "{\"name\":\"evict-leader-scheduler\",\"store_id\":1}";
    assertThat(send(200, "POST", "/schedulers", evict).asText())
        .isEqualTo("The scheduler is created.");
    assertThat(get("/scheduler-config/evict-leader-scheduler/list").toString())
        .isEqualTo(
            "{\"store-id-ranges\":{\"1\":[{\"start-key\":\"\",\"end-key\":\"\"}]},\"batch\":3}");
    send(400, "POST", "/schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":9}");
    assertThat(send(400, "POST", "/schedulers", "{\"name\":\"x\"}").asText())
        .contains("unknown scheduler 'x'");
    send(200, "DELETE", "/schedulers/evict-leader-scheduler-1", "");
    send(404, "DELETE", "/schedulers/evict-leader-scheduler", "");
    send(200, "POST", "/schedulers/balance-region-scheduler", "{\"delay\":100}");
    assertThat(get("/schedulers?status=paused").toString())
        .isEqualTo("[\"balance-region-scheduler\"]");
    send(200, "POST", "/schedulers/all", "{\"delay\":0}");
    assertThat(get("/schedulers?status=paused")).isEmpty();
    send(200, "POST", "/scheduler-config/balance-leader-scheduler/config", "{\"batch\":7}");
    send(400, "POST", "/scheduler-config/balance-leader-scheduler/config", "{\"batch\":0}");
    assertThat(get("/scheduler-config/balance-leader-scheduler").path("batch").intValue())
        .isEqualTo(7);
  }

  @Test
  void specialSchedulersAcceptUpstreamsRequests() throws IOException, InterruptedException {
    assertThat(get("/scheduler-config/evict-slow-store-scheduler/list").toString())
        .isEqualTo("{\"evict-stores\":[],\"recovery-duration\":600,\"batch\":3}");
    send(
        200,
        "POST",
        "/schedulers",
        "{\"name\":\"scatter-range\",\"range_name\":\"t1\",\"start_key\":\"a+b%80\",\"end_key\":\"c\"}");
    assertThat(get("/scheduler-config/scatter-range-t1/list").toString())
        .isEqualTo("{\"start-key\":\"a%20b%80\",\"end-key\":\"c\",\"range-name\":\"t1\"}");
    var backwards =
        "{\"name\":\"scatter-range\",\"range_name\":\"t2\",\"start_key\":\"b\",\"end_key\":\"a\"}";
    assertThat(send(400, "POST", "/schedulers", backwards).asText())
        .contains("must be greater than start-key");
    var nameless = "{\"name\":\"scatter-range\"}";
    assertThat(send(400, "POST", "/schedulers", nameless).asText())
        .contains("a range name must consist of");
    send(200, "DELETE", "/schedulers/scatter-range-t1", "");
    send(404, "GET", "/scheduler-config/scatter-range-t2", "");
    send(
        200,
        "POST",
        "/schedulers",
        "{\"name\":\"grant-hot-region-scheduler\",\"store-leader-id\":\"1\",\"store-id\":\"1,2\"}");
    assertThat(get("/scheduler-config/grant-hot-region-scheduler/list").toString())
        .isEqualTo("{\"store-leader-id\":1,\"store-id\":[1,2]}");
    send(200, "POST", "/schedulers", "{\"name\":\"shuffle-hot-region-scheduler\",\"limit\":3}");
    send(200, "POST", "/scheduler-config/shuffle-hot-region-scheduler/config", "{\"limit\":2}");
    assertThat(get("/scheduler-config/shuffle-hot-region-scheduler/list").toString())
        .isEqualTo("{\"limit\":2}");
    var evict = "{\"name\":\"grant-leader-scheduler\",\"store_id\":1}";
    send(200, "POST", "/schedulers", evict);
    send(200, "POST", "/scheduler-config/grant-leader-scheduler/config", evict);
  }

  @Test
  void aLabelCanRejectLeaders() throws IOException, InterruptedException {
    var label =
        "{\"type\":\"reject-leader\",\"action\":\"set\",\"label-key\":\"zone\",\"label-value\":\"b\"}";
    send(200, "POST", "/config/label-property", label);
    assertThat(get("/config/label-property").toString())
        .isEqualTo("{\"reject-leader\":[{\"key\":\"zone\",\"value\":\"b\"}]}");
    send(400, "POST", "/config/label-property", label.replace("set", "sett"));
    send(200, "POST", "/config/label-property", label.replace("set", "delete"));
    assertThat(get("/config/label-property").toString()).isEqualTo("{}");
  }

  @Test
  void regionsAreLabelledByTheirKeys() throws IOException, InterruptedException {
    var rule =
        "{\"id\":\"import/t1\",\"labels\":[{\"key\":\"schedule\",\"value\":\"deny\"}],"
            + "\"rule_type\":\"key-range\",\"data\":[{\"start_key\":\"\",\"end_key\":\"\"}]}";
    send(200, "POST", "/config/region-label/rule", rule);
    assertThat(get("/config/region-label/rules")).hasSize(1);
    assertThat(get("/config/region-label/rule/import%2Ft1").path("rule_type").asText())
        .isEqualTo("key-range");
    assertThat(get("/region/id/2/label/schedule").asText()).isEqualTo("deny");
    assertThat(get("/region/id/2/labels").toString())
        .isEqualTo("[{\"key\":\"schedule\",\"value\":\"deny\"}]");
    send(400, "POST", "/config/region-label/rule", rule.replace("key-range", "all"));
    var patch = "{\"sets\":[" + rule.replace("t1", "t2") + "],\"deletes\":[\"import/t1\"]}";
    send(200, "PATCH", "/config/region-label/rules", patch);
    send(404, "GET", "/config/region-label/rule/import%2Ft1", "");
    send(200, "DELETE", "/config/region-label/rule/import/t2", "");
    send(404, "DELETE", "/config/region-label/rule/import/t2", "");
    assertThat(get("/region/id/2/label/schedule").asText()).isEmpty();
  }

  @Test
  void invalidOperatorsAreRejectedWithTheReason() throws IOException, InterruptedException {
    assertThat(get("/operators")).isEmpty();
    var transfer = "{\"name\":\"transfer-leader\",\"region_id\":2,\"to_store_id\":7}";
    assertThat(send(400, "POST", "/operators", transfer).asText())
        .isEqualTo("region 2 has no peer on store 7");
    var add = "{\"name\":\"add-peer\",\"region_id\":2,\"store_id\":7}";
    assertThat(send(400, "POST", "/operators", add).asText()).isEqualTo("store 7 is unknown");
    var unknown = "{\"name\":\"transfer-leader\",\"region_id\":9,\"to_store_id\":1}";
    send(404, "POST", "/operators", unknown);
    send(404, "DELETE", "/operators/2", "");
    send(404, "GET", "/operators/2", "");
  }

  @Test
  void rulesAreSetSinglyInBatchesAndInBundles() throws IOException, InterruptedException {
    var standard =
        "{\"group_id\":\"pd\",\"id\":\"default\",\"start_key\":\"\",\"end_key\":\"\",\"role\":\"voter\",\"is_witness\":false,\"count\":3}";
    assertThat(get("/config/rules").toString()).isEqualTo("[" + standard + "]");
    assertThat(get("/config/rule/pd/default").toString()).isEqualTo(standard);
    var learner =
        "{\"group_id\":\"g\",\"id\":\"r\",\"start_key\":\"61\",\"end_key\":\"62\",\"role\":\"learner\",\"count\":1}";
    send(200, "POST", "/config/rule", learner);
    assertThat(get("/config/rules/region/2")).hasSize(2);
    assertThat(get("/config/rules/key/6161")).hasSize(2);
    assertThat(get("/config/rules/key/63")).hasSize(1);
    assertThat(send(400, "DELETE", "/config/rule/pd/default", "").asText())
        .contains("no replica that can lead");
    assertThat(send(400, "POST", "/config/rule", learner.replace("learner", "king")).asText())
        .contains("role 'king' is not one of");
    assertThat(get("/config/rules")).hasSize(2);
    send(
        200,
        "POST",
        "/config/rules/batch",
        "[{\"group_id\":\"g\",\"id\":\"r\",\"action\":\"del\"}]");
    assertThat(get("/config/rules")).hasSize(1);
    var bundle = "{\"group_index\":1,\"group_override\":true,\"rules\":[" + standard + "]}";
    send(200, "POST", "/config/placement-rule/mine", bundle);
    assertThat(get("/config/placement-rule/mine").path("rules")).hasSize(1);
    assertThat(get("/config/rule_group/mine").toString())
        .isEqualTo("{\"id\":\"mine\",\"index\":1,\"override\":true}");
    assertThat(get("/config/rules/region/2")).hasSize(1);
    send(200, "DELETE", "/config/placement-rule/mine", "");
    send(200, "POST", "/config/rule", standard.replace("\"count\":3", "\"count\":5"));
    assertThat(get("/config/replicate").path("max-replicas").intValue()).isEqualTo(5);
    send(200, "POST", "/config", "{\"enable-placement-rules\":false}");
    send(412, "POST", "/config/rule", learner);
  }
}
