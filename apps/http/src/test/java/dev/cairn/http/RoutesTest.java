package dev.cairn.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.lock.Locks;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.http.route.Route;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Timeout(600)
final class RoutesTest {
  @AutoClose private static TestServer api;

  @BeforeAll
  static void start(EmbeddedCluster cluster) throws IOException {
    api = new TestServer(cluster, TestServer.DEADLINE);
  }

  @Test
  void theDocumentHasEveryRouteAndFieldAndItsExamplesWork() throws IOException {
    var openApi = api.openApi;
    var routes = new HashMap<>(Route.all());
    var token = "";
    for (var path : openApi.document().get("paths").properties()) {
      if (path.getValue().has("get")) {
        assertThat(api.status("GET " + path.getKey() + " HTTP/1.1\n\n")).isEqualTo(200);
        continue;
      }
      var request = openApi.request(path.getKey());
      var schema = openApi.resolve(request.get("schema"));
      assertThat(schema.get("properties").fieldNames())
          .toIterable()
          .containsExactlyElementsOf(routes.remove(path.getKey()).fields());
      var example = (ObjectNode) request.get("example");
      assertThat(openApi.matches(schema, example)).isTrue();
      assertThat(openApi.matches(schema, example.deepCopy().put("other", 1))).isFalse();
      var route = path.getKey().substring("/v1/".length());
      for (var field : schema.path("required")) {
        assertThat(
                api.post(route, example.deepCopy().without(field.asText()).toString())
                    .path("message")
                    .asText())
            .isEqualTo(field.asText() + " is missing");
      }
      token =
          api.ok(route, (example.has("token") ? example.put("token", token) : example).toString())
              .path("token")
              .asText(token);
    }
    assertThat(routes).isEmpty();
    assertThat(openApi.schema("Error").at("/properties/error/enum"))
        .map(JsonNode::asText)
        .isEqualTo(Stream.of(ApiError.values()).map(ApiError::code).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void valuesComeBackUnchanged(String kind) {
    for (var value :
        List.of(
            "\"\"",
            "\"ü😀\\n\\t\"",
            "{\"base64\":\"7aCA\"}",
            "{\"base64\":\"AA==\"}",
            '"' + "x".repeat(2 << 20) + '"')) {
      api.ok(kind + "/put", "{'key': {'base64': '/wA='}, 'value': " + value + "}");
      var values =
          api.ok(kind + "/batch-get", "{'keys': ['0', '1', '2', '3', {'base64': '/wA='}, '0']}")
              .get("values");
      assertThat(values.toString().equals("[null,null,null,null," + value + ",null]")).isTrue();
    }
    assertThat(
            api.error(
                kind + "/batch-get", "{'keys': [" + "{'base64': '/wA='},".repeat(9) + "'0']}"))
        .isEqualTo("too_large");
    api.ok(kind + "/delete", "{'key': {'base64': '/wA='}}");
    assertThat(api.ok(kind + "/get", "{'key': {'base64': '/wA='}}").get("value").isNull()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"raw,false", "raw,true", "txn,false", "txn,true"})
  void pagesHaveEveryKeyOnce(String kind, boolean reverse) {
    var keys = IntStream.range(10, 31).mapToObj(i -> "page/" + i).toList();
    keys.forEach(key -> api.ok(kind + "/put", "{'key': '" + key + "', 'value': ''}"));
    var pages = new ArrayList<List<String>>();
    for (var request = "{'prefix': 'page/', 'limit': 7, 'reverse': " + reverse + "}";
        !request.equals("null"); ) {
      var page = api.ok(kind + "/scan", request);
      pages.add(page.get("pairs").findValuesAsText("key"));
      request = page.get("next").toString();
      // The later pages of a transactional scan still have this key.
      api.ok("txn/delete", "{'key': 'page/20'}");
    }
    assertThat(pages).isEqualTo(Lists.partition(reverse ? keys.reversed() : keys, 7));
  }

  @Test
  void aSwapNeedsItsValueAndSetsItsTtl() {
    var swap = "{'key': 'swap', 'expected': null, 'value': '1', 'ttl_seconds': 5000}";
    api.ok("raw/compare-and-swap", swap);
    assertThat(api.error("raw/compare-and-swap", swap)).isEqualTo("condition_failed");
    assertThat(api.ok("raw/ttl", "{'key': 'swap'}").get("ttl_seconds").asInt())
        .isBetween(4_000, 5_001);
  }

  @Test
  void copiesOfARequestTakeEffectOnceAndHaveOneResult() {
    var request =
        "{'conditions': [{'key': 'once', 'equals': null}], 'writes': [{'key': 'once', 'value': '1'}], 'idempotency_key': 'first'}";
    var copies =
        IntStream.range(0, 6)
            .mapToObj(_ ->
                CompletableFuture.supplyAsync(
                    () -> api.ok("txn/commit", request), Thread::startVirtualThread))
            .toList();
    assertThat(copies).filteredOn(copy -> !copy.join().get("repeated").asBoolean()).hasSize(1);
    var second = request.replace("first", "second");
    assertThat(api.error("txn/commit", second)).isEqualTo("condition_failed");
    api.ok("txn/delete", "{'key': 'once'}");
    api.ok("txn/commit", request);
    assertThat(api.error("txn/commit", second)).isEqualTo("condition_failed");
    assertThat(api.error("txn/commit", request.replace("'1'", "'2'")))
        .isEqualTo("idempotency_key_reused");
    assertThat(api.ok("txn/get", "{'key': 'once'}").get("value").isNull()).isTrue();

    var add =
        "{'name': 'add', 'keys': ['sum'], 'argument': '9007199254740993', 'idempotency_key': 'add'}";
    assertThat(api.ok("function/call", add))
        .isEqualTo(api.ok("function/call", add))
        .hasToString("{\"result\":\"9007199254740993\"}");
  }

  @Test
  void laterRequestsDeleteOnlyExpiredReceipts(CairnClient client) {
    var key = "cairn/http/receipt/ffffff";
    var stored =
        "{\"expiresMillis\":TIME,\"fingerprint\":\"\",\"result\":{\"error\":\"LOCK_LOST\",\"message\":\"\"}}";
    client
        .txn()
        .execute(txn -> {
          txn.put(key + "0", stored.replace("TIME", "" + Long.MAX_VALUE));
          txn.put(key + "1", stored.replace("TIME", "1"));
        });
    for (int i = 0; client.txn().snapshot().get(key + "1").isPresent(); i++) {
      api.ok("txn/delete", "{'key': 'none', 'idempotency_key': 'sweep" + i + "'}");
    }
    assertThat(client.txn().snapshot().get(key + "0")).isPresent();
  }

  @Test
  void aLockExcludesJavaClientsAndGuardsWrites(CairnClient client) {
    var lock =
        "{'name': 'shared', 'token': "
            + api.ok("lock/acquire", "{'name': 'shared', 'lease_seconds': 900}").get("token")
            + "}";
    var write = "{'writes': [{'key': 'guarded', 'value': '1'}], 'lock': " + lock + "}";
    var locks = Locks.of(client.txn(), "java").withLease(TestServer.DEADLINE);
    assertThat(locks.tryAcquire("shared")).isEmpty();
    api.ok("txn/commit", write);
    api.ok("lock/release", lock);
    try (var _ = locks.tryAcquire("shared").orElseThrow()) {
      api.ok("lock/release", lock);
      assertThat(api.error("lock/acquire", "{'name': 'shared'}")).isEqualTo("lock_held");
      assertThat(api.error("lock/renew", lock)).isEqualTo("lock_lost");
      assertThat(api.error("txn/commit", write.replace("'1'", "'2'"))).isEqualTo("lock_lost");
    }
    assertThat(client.txn().snapshot().get("guarded")).contains("1");
  }

  @Test
  void onlyARenewalWithALengthShortensALease() {
    var acquired = api.ok("lock/acquire", "{'name': 'long', 'lease_seconds': 9000}");
    var expiry = expiry(acquired);
    assertThat(expiry)
        .isEqualTo(Timestamps.toInstant(acquired.get("token").asLong()).plusSeconds(9000));
    var renewal = "{'name': 'long', 'token': " + acquired.get("token");
    assertThat(expiry(api.ok("lock/renew", renewal + "}"))).isEqualTo(expiry);
    assertThat(api.error("lock/acquire", "{'name': 'long'}")).isEqualTo("lock_held");
    assertThat(expiry(api.ok("lock/holder", "{'name': 'long'}"))).isEqualTo(expiry);
    assertThat(expiry(api.ok("lock/renew", renewal + ", 'lease_seconds': 900}")))
        .isBefore(expiry)
        .isEqualTo(expiry(api.ok("lock/holder", "{'name': 'long'}")));
    // A generated client would send a default as if its caller had chosen it.
    assertThat(api.openApi.request("/v1/lock/renew").findValues("default")).isEmpty();
  }

  private static Instant expiry(JsonNode response) {
    return Instant.parse(response.required("expires_at").asText());
  }

  @Test
  void aCounterKeepsTheTtlOfItsFirstCall() {
    for (var ttl : List.of("5000", "1", "null")) {
      api.ok(
          "function/call",
          "{'name': 'add', 'keys': ['calls'], 'argument': '1', 'ttl_seconds': " + ttl + "}");
      assertThat(api.ok("raw/ttl", "{'key': 'calls'}").get("ttl_seconds").asInt())
          .isBetween(4_000, 5_001);
    }
  }

  @ParameterizedTest
  @CsvSource({"True,true", "False,false"})
  void aWatchTakesTheBooleansOfPython(String given, boolean meant) {
    try (var lines = api.watch("prefix=none&snapshot=" + given, "")) {
      assertThat(lines.limit(2)).contains("data: {\"snapshot\":" + meant + "}");
    }
  }

  @Test
  void aWatchResumesAfterItsSnapshotAndDeliversALargeCommitInParts(CairnClient client) {
    api.ok("txn/put", "{'key': 'wü/a', 'value': 'line\\n\\ndata: x'}");
    var query = "prefix=w%C3%BC/&snapshot=true";
    var events = new ArrayList<JsonNode>();
    var id = readUntilComplete(query, "", events);
    assertThat(events.removeFirst().findValuesAsText("value")).containsExactly("line\n\ndata: x");
    client
        .txn()
        .execute(txn -> {
          txn.delete("wü/a");
          List.of("b", "c").forEach(key -> txn.put("wü/" + key, "x".repeat(2 << 20)));
        });
    assertThat(readUntilComplete(query, id, events)).isNotEqualTo(id);
    assertThat(events.size()).isGreaterThan(1);
    assertThat(events.stream().flatMap(event -> event.findValuesAsText("key").stream()))
        .containsExactly("wü/a", "wü/b", "wü/c");
    assertThat(events.stream().flatMap(event -> event.findValuesAsText("existed").stream()))
        .containsExactly("true", "false", "false");
    assertThat(api.watch(query, id.replace("@", "@1")))
        .singleElement()
        .asString()
        .contains("watch_gap");
  }

  /// Returns the id of the last event.
  private static String readUntilComplete(String query, String from, List<JsonNode> events) {
    try (var stream = api.watch(query, from)) {
      for (var lines = stream.iterator(); ; ) {
        var line = lines.next();
        assertThat(line).doesNotContain("\"error\"");
        if (line.equals("event: changes")) {
          var event = Json.parse(lines.next().substring("data: ".length()).getBytes(UTF_8));
          assertThat(api.openApi.matches(api.openApi.schema("Changes"), event)).isTrue();
          events.add(event);
          if (event.get("complete").asBoolean()) {
            return lines.next().substring("id: ".length());
          }
          assertThat(lines.next()).isEmpty();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void largeValuesMayFollowManySmallOnes(String kind, CairnClient client) {
    var pairs = new TreeMap<String, String>();
    IntStream.range(10, 60).forEach(i -> pairs.put("mixed/" + i, "x".repeat(i < 56 ? 1 : 600_000)));
    if (kind.equals("raw")) {
      client.raw().batchPut(pairs);
    } else {
      client.txn().execute(txn -> pairs.forEach(txn::put));
    }
    var keys = "{'keys': ['" + String.join("','", pairs.keySet()) + "']}";
    assertThat(api.ok(kind + "/batch-get", keys).get("values"))
        .map(value -> value.asText().length())
        .isEqualTo(pairs.values().stream().map(String::length).toList());
    assertThat(api.ok(kind + "/scan", "{'prefix': 'mixed/'}").get("pairs").findValuesAsText("key"))
        .isEqualTo(List.copyOf(pairs.headMap("mixed/58").keySet()));
  }
}
