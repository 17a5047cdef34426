package dev.cairn.pd.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.pd.PdServerFixture;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.placement.StoreLookup;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import kvproto.metapb.NodeState;
import kvproto.metapb.Store;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.StoreStats;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The store lifecycle as controlled over HTTP and observed over gRPC.
final class StoreRoutesTest extends PdServerFixture {
  private final HttpClient web = HttpClient.newHttpClient();

  @Override
  protected PdConfig config() {
    return super.config().with("replication.max-replicas", "1");
  }

  /// Store 1 has the only Region, store 4 is empty, and max-replicas is 1.
  @BeforeEach
  void start() {
    calls.bootstrap(bootstrap());
    assertThat(put(4).hasError()).isFalse();
    heartbeat(1);
    heartbeat(4);
  }

  private kvproto.pdpb.ResponseHeader put(long id) {
    var store = Store.newBuilder().setId(id).setAddress("h" + id + ":20160").setVersion("8.5.0");
    return calls
        .putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store).build())
        .getHeader();
  }

  private StoreHeartbeatResponse heartbeat(long store) {
    return calls.storeHeartbeat(
        StoreHeartbeatRequest.newBuilder()
            .setHeader(header)
            .setStats(StoreStats.newBuilder().setStoreId(store))
            .build());
  }

  private HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + "/pd/api/v1" + path);
    var request =
        HttpRequest.newBuilder(uri)
            .version(HttpClient.Version.HTTP_1_1)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return web.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private void assertResponse(int status, String text, HttpResponse<String> response) {
    assertThat(response.body()).contains(text);
    assertThat(response.statusCode()).isEqualTo(status);
  }

  @Test
  void storeRemovalCanBeCancelledAndHeartbeatsReportTheState()
      throws IOException, InterruptedException {
    assertThat(heartbeat(1).getState()).isEqualTo(NodeState.Serving);
    assertResponse(200, "The store is set as Offline.", send("DELETE", "/store/1", ""));
    assertThat(heartbeat(1).getState()).isEqualTo(NodeState.Removing);
    assertResponse(200, "\"state_name\" : \"Offline\"", send("GET", "/store/1", ""));
    assertResponse(200, "\"node_state\" : 2", send("GET", "/store/1", ""));
    assertResponse(
        200, "The store's state is updated.", send("POST", "/store/1/state?state=Up", ""));
    assertThat(heartbeat(1).getState()).isEqualTo(NodeState.Serving);
    assertResponse(
        400, "invalid state 'Tombstone'", send("POST", "/store/1/state?state=Tombstone", ""));
  }

  @Test
  void resetTsMovesTimestampsForward() throws IOException, InterruptedException {
    var path = "/admin/reset-ts";
    long restored = (System.currentTimeMillis() + 3_600_000) << 18;
    assertResponse(
        200, "Reset ts successfully.", send("POST", path, "{\"tso\": \"" + restored + "\"}"));
    assertResponse(
        403, "has already passed", send("POST", path, "{\"tso\": \"" + restored + "\"}"));
    assertResponse(400, "tso must be a timestamp", send("POST", path, "{\"tso\": \"-1\"}"));
    assertResponse(
        400,
        "force-use-larger must be",
        send("POST", path, "{\"tso\": \"1\", \"force-use-larger\": 1}"));
  }

  @Test
  void unsafeRecoveryRejectsStoresThatMayBeAlive() throws IOException, InterruptedException {
    var unsafe = "/admin/unsafe/remove-failed-stores";
    assertResponse(400, "store 1 may be alive", send("POST", unsafe, "{\"stores\": [1]}"));
    assertResponse(400, "store 1 may be alive", send("GET", unsafe + "/plan?stores=1", ""));
    assertResponse(400, "store 9 not found", send("POST", unsafe, "{\"stores\": [9]}"));
    assertResponse(400, "no stores specified", send("POST", unsafe, "{}"));
    assertResponse(
        400,
        "store 9 not found",
        send("POST", unsafe, "{\"stores\": [9], \"timeout\": 600, \"auto-detect\": false}"));
    assertResponse(400, "ids like 4,5, not '4,x'", send("GET", unsafe + "/plan?stores=4,x", ""));
    assertResponse(200, "No on-going recovery.", send("GET", unsafe + "/show", ""));
    assertResponse(200, "\"count\" : 0", send("GET", "/regions/check/no-quorum", ""));
    assertThat(heartbeat(1).hasRecoveryPlan()).isFalse();
  }

  @Test
  void forcedRemovalCannotBeCancelled() throws IOException, InterruptedException {
    assertResponse(200, "Offline", send("DELETE", "/store/1?force", ""));
    assertResponse(400, "physically destroyed", send("POST", "/store/1/state?state=Up", ""));
    assertResponse(400, "physically destroyed", send("DELETE", "/store/1", ""));
    assertResponse(200, "Offline", send("DELETE", "/store/1?force=true", ""));
  }

  @Test
  void anEmptyStoreBecomesATombstoneIsPurgedAndNeverForgotten()
      throws IOException, InterruptedException {
    assertResponse(200, "successfully", send("DELETE", "/stores/remove-tombstone", ""));
    assertResponse(200, "Offline", send("DELETE", "/store/4", ""));
    while (!heartbeat(4).getHeader().hasError()) {
      Thread.onSpinWait();
    }
    assertThat(heartbeat(4).getHeader().getError().getType()).isEqualTo(ErrorType.STORE_TOMBSTONE);
    assertThat(heartbeat(4).getState()).isEqualTo(NodeState.Removed);
    assertResponse(410, "store 4 has been removed", send("DELETE", "/store/4", ""));
    assertResponse(410, "store 4 has been removed", send("POST", "/store/4/state?state=Up", ""));
    assertResponse(200, "\"count\" : 1", send("GET", "/stores", ""));
    assertResponse(200, "h4:20160", send("GET", "/stores?state=2", ""));
    assertResponse(200, "h4:20160", send("GET", "/stores/check?state=Tombstone", ""));
    assertResponse(
        200, "Remove tombstone successfully.", send("DELETE", "/stores/remove-tombstone", ""));
    assertResponse(404, "store 4 not found: removed (tombstone)", send("GET", "/store/4", ""));
    assertThat(put(4).getError().getType()).isEqualTo(ErrorType.STORE_TOMBSTONE);
    assertUnknown(4, "invalid store ID 4, not found: removed (tombstone)");
    assertUnknown(77, "invalid store ID 77, not found");
  }

  private void assertUnknown(long store, String text) {
    var request = GetStoreRequest.newBuilder().setHeader(header).setStoreId(store).build();
    assertThatThrownBy(() -> calls.getStore(request))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNKNOWN);
              assertThat(e.getStatus().getDescription()).isEqualTo(text);
              assertThat(e.getTrailers().containsKey(StoreLookup.Tombstone.TRAILER))
                  .isEqualTo(text.endsWith("(tombstone)"));
            });
  }

  @Test
  void labelsWeightsAndLimitsAreSetAndShown() throws IOException, InterruptedException {
    assertResponse(
        200, "label is updated", send("POST", "/store/4/label", "{\"zone\":\"a\",\"rack\":\"7\"}"));
    assertResponse(
        200,
        "The label rack is deleted for store 4.",
        send("DELETE", "/store/4/label", "\"rack\""));
    assertResponse(
        200, "weight is updated", send("POST", "/store/4/weight", "{\"leader\":2,\"region\":0.5}"));
    assertResponse(200, "Set store limit", send("POST", "/stores/limit", "{\"rate\":30}"));
    assertResponse(
        200,
        "limit is updated",
        send("POST", "/store/4/limit", "{\"rate\":5,\"type\":\"add-peer\"}"));
    assertThat(send("GET", "/store/4", "").body())
        .contains("\"zone\"")
        .doesNotContain("rack")
        .contains("\"leader_weight\" : 2,")
        .contains("\"region_weight\" : 0.5");
    assertThat(send("GET", "/stores/limit", "").body().replaceAll("\\s", ""))
        .isEqualTo(
            "{\"1\":{\"add-peer\":30,\"remove-peer\":30},\"4\":{\"add-peer\":5,\"remove-peer\":30}}");
  }

  private String limits() throws IOException, InterruptedException {
    return send("GET", "/stores/limit", "").body().replaceAll("\\s|-peer|\"", "");
  }

  @Test
  void limitsCanHaveATtlOrSelectByLabel() throws IOException, InterruptedException {
    assertResponse(200, "Set", send("POST", "/stores/limit?ttlSecond=600", "{\"rate\":99}"));
    assertThat(limits()).isEqualTo("{1:{add:99,remove:99},4:{add:99,remove:99}}");
    var own = "{\"rate\":7,\"type\":\"remove-peer\"}";
    assertResponse(200, "updated", send("POST", "/store/4/limit?ttlSecond=600", own));
    assertThat(limits()).isEqualTo("{1:{add:99,remove:99},4:{add:99,remove:7}}");
    // A permanent limit set meanwhile takes effect afterwards.
    assertResponse(200, "updated", send("POST", "/store/4/weight", "{\"leader\":2,\"region\":2}"));
    assertResponse(200, "updated", send("POST", "/store/4/label", "{\"disk\":\"hdd\"}"));
    var slow = "{\"rate\":5,\"type\":\"add-peer\",\"labels\":{\"disk\":\"hdd\"}}";
    assertResponse(200, "Set", send("POST", "/stores/limit", slow));
    assertResponse(200, "Set", send("POST", "/stores/limit?ttlSecond=0", "{\"rate\":1}"));
    assertResponse(200, "updated", send("POST", "/store/4/limit?ttlSecond=0", own));
    assertThat(limits()).isEqualTo("{1:{add:15,remove:15},4:{add:5,remove:15}}");
    assertResponse(400, "cannot be combined", send("POST", "/stores/limit?ttlSecond=9", slow));
    assertResponse(404, "not found", send("POST", "/store/9/limit?ttlSecond=9", own));
  }

  @Test
  void invalidRequestsAreRejectedWithTheReason() throws IOException, InterruptedException {
    assertResponse(400, "leader weight unset", send("POST", "/store/4/weight", "{\"region\":1}"));
    assertResponse(
        400,
        "must be a number",
        send("POST", "/store/4/weight", "{\"leader\":\"x\",\"region\":1}"));
    assertResponse(400, "rate unset", send("POST", "/stores/limit", "{}"));
    assertResponse(400, "larger than 0", send("POST", "/store/4/limit", "{\"rate\":0}"));
    assertResponse(
        400, "unknown type 'x'", send("POST", "/store/4/limit", "{\"rate\":1,\"type\":\"x\"}"));
    assertResponse(400, "invalid label key", send("POST", "/store/4/label", "{\"a b\":\"c\"}"));
    assertResponse(400, "the body must be JSON", send("POST", "/store/4/label", "no"));
    assertResponse(404, "store 9 not found", send("POST", "/store/9/label", "{}"));
    assertResponse(404, "store 9 not found", send("DELETE", "/store/9", ""));
    assertResponse(400, "unknown state 'x'", send("GET", "/stores/check?state=x", ""));
  }

  @Test
  void labelsSurviveARestartOfTheStoreAndANameIsAllowedWithStrictLabels()
      throws IOException, InterruptedException {
    assertResponse(200, "updated", send("POST", "/store/4/label", "{\"host\":\"a\"}"));
    assertResponse(
        200,
        "",
        send(
            "POST", "/config", "{\"location-labels\":\"host\",\"strictly-match-label\":\"true\"}"));
    assertResponse(200, "updated", send("POST", "/store/4/label", "{\"name\":\"s4\"}"));
    assertThat(put(4).hasError()).isFalse();
    assertThat(send("GET", "/store/4", "").body().replaceAll("[\\s\"]", ""))
        .contains("labels:[{key:host,value:a},{key:name,value:s4}]");
  }

  @Test
  void memberLabelsAreReplacedAndPlaceTheMember() throws IOException, InterruptedException {
    var members = new ObjectMapper().readTree(send("GET", "/members", "").body());
    assertThat(members.at("/members/0/labels").toString()).isEqualTo("{}");
    var name = members.at("/members/0/name").asText();
    var path = "/members/name/" + name + "/labels";
    assertResponse(200, "updated", send("POST", path, "{\"rack\":\"7\"}"));
    assertResponse(200, "updated", send("POST", path, "{\"host\":\"h1\",\"zone\":\"\"}"));
    assertResponse(400, "JSON object of strings", send("POST", path, "{\"zone\":1}"));
    assertResponse(400, "JSON object of strings", send("POST", path, ""));
    assertResponse(400, "invalid label key", send("POST", path, "{\"a=b\":\"c\"}"));
    assertResponse(400, "invalid label value", send("POST", path, "{\"a\":\"b c\"}"));
    assertResponse(404, "not found", send("POST", "/members/name/nobody/labels", "{}"));
    assertThat(send("GET", "/members", "").body().replaceAll("[\\s\"]", ""))
        .contains("labels:{host:h1}");

    assertThat(send("GET", "/fault-tolerance", "").body().replaceAll("[\\s\"]", ""))
        .contains("member:{survives:no,regions:yes,pd:no,expected:{regions:false,pd:false},reason:")
        .contains("{kind:host,name:h1,store_ids:[1],members:[" + name + "],regions:");
  }
}
