package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.PdFixture.peer;
import static dev.cairn.pd.api.http.PdFixture.region;
import static dev.cairn.pd.api.http.PdFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.PeerStats;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The responses that PD's tools read, on a cluster with nearly every kind of problem: four stores,
/// the last one Offline, four Regions, and no Region for keys from `x` on.
final class UpstreamResponsesTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir private Path dir;
  @AutoClose private PdFixture cluster;

  @BeforeEach
  void start() throws InterruptedException, IOException {
    cluster = new PdFixture(dir);
    for (long store = 2; store <= 4; store++) {
      assertThat(cluster.put(store, "h" + store + ":20160").hasError()).isFalse();
    }
    sendStoreHeartbeats();
    report();
    assertThat(cluster.send("DELETE", "/store/4", "").statusCode()).isEqualTo(200);
    assertThat(cluster.send("POST", "/store/2/label", "{\"zone\":\"a\"}").statusCode())
        .isEqualTo(200);
    // A Region counts as hot after three periods.
    for (int period = 0; period < 3; period++) {
      cluster.clock.advance(Duration.ofSeconds(10));
      sendStoreHeartbeats();
      report();
    }
  }

  private void sendStoreHeartbeats() {
    for (long store = 1; store <= 4; store++) {
      assertThat(cluster.storeHeartbeat(store).getHeader().hasError()).isFalse();
    }
  }

  private void report() throws InterruptedException {
    cluster.report(
        cluster
            .heartbeat(region(10, "", "c", 7, voters(1, 2, 3)))
            .setApproximateSize(96 * MEBIBYTE)
            .setApproximateKeys(12_000)
            .setBytesWritten(50 * MEBIBYTE)
            .setKeysWritten(9_000)
            .setBytesRead(70 * MEBIBYTE)
            .setKeysRead(9_000));
    var learner = peer(3, PeerRole.Learner);
    var learning = List.of(peer(2, PeerRole.Voter), peer(1, PeerRole.Voter), learner);
    cluster.report(
        cluster
            .heartbeat(region(20, "c", "m", 8, learning))
            .addPendingPeers(learner)
            .setApproximateSize(200 * MEBIBYTE));
    cluster.report(
        cluster
            .heartbeat(region(30, "m", "t", 9, voters(1, 2)))
            .addDownPeers(
                PeerStats.newBuilder().setPeer(peer(2, PeerRole.Voter)).setDownSeconds(301)));
    cluster.report(
        cluster
            .heartbeat(region(40, "t", "x", 8, voters(3, 1, 2, 4)))
            .setApproximateSize(10 * MEBIBYTE));
  }

  @Test
  void everyDocumentedResponseHasItsFieldsAndTypes() throws IOException, InterruptedException {
    var documented = new UpstreamResponseSchemas();
    var rule =
        "{\"group_id\":\"mine\",\"id\":\"r\",\"start_key\":\"78\",\"role\":\"learner\",\"count\":1,"
            + "\"label_constraints\":[{\"key\":\"disk\",\"op\":\"in\",\"values\":[\"hdd\"]}]}";
    assertThat(cluster.send("POST", "/config/rule", rule).statusCode()).isEqualTo(200);
    var differences = new ArrayList<String>();
    for (var path : documented.paths().entrySet()) {
      var response = cluster.send("GET", path.getKey(), "");
      if (response.statusCode() == 200) {
        var json = cluster.get(path.getKey());
        documented
            .differences(path.getValue(), json)
            .forEach(one -> differences.add(path.getKey() + " " + one));
      } else {
        differences.add(path.getKey() + " " + response.statusCode() + " " + response.body());
      }
    }
    assertThat(differences).isEmpty();
    assertThat(documented.unseen()).isEmpty();
  }

  @Test
  void regionChecksListUnhealthyRegions() throws IOException, InterruptedException {
    assertThat(cluster.regions("/regions/check/miss-peer")).containsExactly(30L);
    assertThat(cluster.regions("/regions/check/extra-peer")).containsExactly(40L);
    assertThat(cluster.regions("/regions/check/down-peer")).containsExactly(30L);
    assertThat(cluster.regions("/regions/check/pending-peer")).containsExactly(20L);
    assertThat(cluster.regions("/regions/check/offline-peer")).containsExactly(40L);
    assertThat(cluster.regions("/regions/check/learner-peer")).containsExactly(20L);
    assertThat(cluster.regions("/regions/check/empty-region")).containsExactly(30L);
    assertThat(cluster.get("/regions/range-holes").toString()).isEqualTo("[[\"78\",\"\"]]");
    assertThat(cluster.get("/regions/check/hist-size?bound=100").toString())
        .isEqualTo(
            "[{\"start\":0,\"end\":99,\"count\":3},{\"start\":200,\"end\":299,\"count\":1}]");
  }

  @Test
  void aRangeIsReplicatedWhenItsRegionsFollowTheRules() throws IOException, InterruptedException {
    assertThat(replication("", "63")).isEqualTo("REPLICATED");
    assertThat(replication("", "74")).isEqualTo("INPROGRESS");
    var rule =
        """
        {"group_id": "mine", "id": "r", "end_key": "63", "role": "learner", "count": 2,
         "label_constraints": [{"key": "zone", "op": "in", "values": ["a"]}]}\
        """;
    assertThat(cluster.send("POST", "/config/rule", rule).statusCode()).isEqualTo(200);
    assertThat(replication("", "63")).isEqualTo("PENDING");
    assertThat(cluster.send("GET", "/regions/replicated?startKey=zz", "").statusCode())
        .isEqualTo(400);
  }

  @Test
  void regionStatsIncludeHotRatesOnRequest() throws IOException, InterruptedException {
    var sums = cluster.get("/stats/region?use_hot&start_key=&end_key=m&engine=");
    assertThat(sums.at("/store_engine/3").asText()).isEqualTo("tikv");
    assertThat(sums.at("/store_write_bytes/3").asLong()).isPositive();
    assertThat(sums.at("/store_leader_read_keys/1").asLong()).isPositive();
    assertThat(sums.at("/store_leader_read_keys/2").asLong()).isZero();
  }

  @Test
  void keysMayContainAnyByte() throws IOException, InterruptedException {
    assertThat(cluster.regions("/regions/key?key=c%00&end_key=m%00%7F")).containsExactly(20L, 30L);
    assertThat(cluster.regions("/regions/key?key=../&end_key=c")).containsExactly(10L);
    assertThat(cluster.get("/stats/region?start_key=m%01&end_key=t%00&count").path("count").asInt())
        .isEqualTo(2);
    assertThat(cluster.get("/region/key/m%00%FF").path("id").asInt()).isEqualTo(30);
  }

  @Test
  void aPartialUpdateKeepsTheOtherRuleGroups() throws IOException, InterruptedException {
    var bundles =
        """
        [{"group_id": "t1", "group_index": 40, "group_override": true,
          "rules": [{"id": "r", "start_key": "63", "end_key": "6d", "role": "voter", "count": 3}]}]\
        """;
    var path = "/config/placement-rule";
    assertThat(cluster.send("POST", path + "?partial=false", bundles).statusCode()).isEqualTo(400);
    assertThat(cluster.send("POST", path + "?partial=true", bundles).statusCode()).isEqualTo(200);
    assertThat(cluster.get("/config/rules").findValuesAsText("group_id"))
        .containsExactly("pd", "t1");
  }

  private String replication(String start, String end) throws IOException, InterruptedException {
    return cluster.get("/regions/replicated?startKey=" + start + "&endKey=" + end).asText();
  }

  @Test
  void labelRulesAreFoundByTheIdsInTheBody() throws IOException, InterruptedException {
    var rule =
        """
        {"id": "schema/db/t", "rule_type": "key-range", "labels": [{"key": "db", "value": "db"}],
         "data": [{"start_key": "63", "end_key": "6d"}]}\
        """;
    assertThat(cluster.send("POST", "/config/region-label/rule", rule).statusCode()).isEqualTo(200);
    var path = "/config/region-label/rules/ids";
    assertThat(cluster.send("GET", path, "[\"none\", \"schema/db/t\"]").body())
        .containsOnlyOnce("\"id\"")
        .contains("schema/db/t");
    assertThat(cluster.send("GET", path, "[\"none\"]").body()).isEqualToIgnoringWhitespace("[]");
    assertThat(cluster.send("GET", path, "{}").statusCode()).isEqualTo(400);
  }

  @Test
  void regionsAreFoundByLocationAndRankedByStatistics() throws IOException, InterruptedException {
    assertThat(cluster.regions("/regions")).containsExactly(10L, 20L, 30L, 40L);
    assertThat(cluster.regions("/regions/store/4")).containsExactly(40L);
    assertThat(cluster.regions("/regions/sibling/10")).containsExactly(20L);
    assertThat(cluster.regions("/regions/sibling/30")).containsExactly(20L, 40L);
    assertThat(cluster.regions("/regions/key?key=d&end_key=t")).containsExactly(20L, 30L);
    assertThat(cluster.regions("/regions/key?key=%63%FF&end_key=t&limit=1")).containsExactly(20L);
    assertThat(cluster.regions("/regions/size?limit=2")).containsExactly(20L, 10L);
    assertThat(cluster.regions("/regions/version?limit=1")).containsExactly(30L);
    assertThat(cluster.regions("/regions/writeflow?limit=1")).containsExactly(10L);
    var sums = cluster.get("/stats/region?start_key=d&end_key=t");
    assertThat(sums.path("count").intValue()).isEqualTo(2);
    assertThat(sums.path("storage_size").intValue()).isEqualTo(200);
    assertThat(sums.path("store_peer_count").toString()).isEqualTo("{\"1\":2,\"2\":2,\"3\":1}");
    assertThat(sums.path("store_leader_size").toString()).isEqualTo("{\"1\":0,\"2\":200}");
  }

  @Test
  void hotRegionsAreReportedByStore() throws IOException, InterruptedException {
    var written = cluster.get("/hotspot/regions/write");
    var region = written.path("as_peer").path("2").path("statistics").path(0);
    assertThat(region.path("region_id").intValue()).isEqualTo(10);
    assertThat(region.path("is_leader").booleanValue()).isFalse();
    assertThat(region.path("hot_degree").intValue()).isEqualTo(3);
    assertThat(region.path("flow_bytes").doubleValue()).isBetween(4e6, 6e6);
    assertThat(written.path("as_leader").path("2").path("regions_count").intValue()).isZero();
    assertThat(written.path("as_leader").path("1").path("regions_count").intValue()).isOne();
    var read = cluster.get("/hotspot/regions/read?store_id=2").path("as_peer");
    assertThat(read).hasSize(1);
    assertThat(read.path("2").path("regions_count").intValue()).isZero();
    var stores = cluster.get("/hotspot/stores");
    assertThat(stores.path("bytes-write-rate").path("3").doubleValue()).isGreaterThan(4e6);
    assertThat(stores.path("bytes-read-rate").path("3").doubleValue()).isZero();
  }

  @Test
  void errorsGiveTheReasonWithUpstreamsStatus() throws IOException, InterruptedException {
    assertRejected(404, "/region/id/99", "region 99 not found");
    assertRejected(400, "/region/id/0", "invalid region id");
    assertRejected(400, "/region/id/x", "id must be a number, not 'x'");
    assertRejected(404, "/region/key/z", "region not found");
    assertRejected(400, "/region/key/zz?format=hex", "key should be in hex format");
    assertRejected(400, "/regions/key?key=6&format=hex", "key should be in hex format");
    assertRejected(400, "/regions/key?key=m&end_key=d", "range start m is after its end d");
    assertRejected(400, "/regions/size?limit=x", "limit must be a number, not 'x'");
    assertRejected(404, "/regions/sibling/99", "region 99 not found");
    assertRejected(404, "/store/99", "store 99 not found");
    assertRejected(400, "/hotspot/regions/read?store_id=x", "invalid store id: x");
    assertRejected(400, "/config/rules/key/zz", "key should be in hex format");
    assertRejected(404, "/config/rule/pd/none", "rule pd/none not found");
    assertRejected(404, "/config/rule_group/none", "rule group none not found");
    assertRejected(404, "/nothing", "no such path");
    cluster.send("POST", "/config", "{\"enable-placement-rules\":\"false\"}");
    assertRejected(412, "/config/rules", "placement rules feature is disabled");
  }

  private void assertRejected(int status, String path, String reason)
      throws IOException, InterruptedException {
    var response = cluster.send("GET", path, "");
    assertThat(response.body()).as(path).contains(reason);
    assertThat(response.statusCode()).as(path).isEqualTo(status);
  }
}
