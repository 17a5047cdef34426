package dev.cairn.it.memory;

import static dev.cairn.it.memory.HttpRouteCases.array;

import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.function.Supplier;

/// The routes of `cairn http`.
record HttpApiCases(Catalog catalog, LoadedCluster cluster) {
  private static final int ITEMS_MAX = 1_000;
  private static final int CALLERS = 4;
  private static final int EVENTS = 4;

  void add() {
    var large = quoted("v".repeat(7 << 20));
    addReads(large);
    addOthers(large);
  }

  private void addReads(String large) {
    for (var kind : List.of("raw", "txn")) {
      post(
          kind + "/put",
          "a large value",
          () -> object("key", quoted("http/large"), "value", large));
      post(kind + "/get", "a large value", () -> object("key", quoted("http/large")));
      for (var set : DataSet.values()) {
        if (set.prefix.startsWith(kind)) {
          post(
              kind + "/scan",
              set.name(),
              () -> object("prefix", quoted(set.prefix), "limit", "" + ITEMS_MAX));
          post(kind + "/batch-get", set.name(), () -> object("keys", keys(set)));
        }
      }
      var values = kind.equals("raw") ? DataSet.RAW_LARGE_VALUES : DataSet.TXN_LARGE_VALUES;
      var missingThenLarge =
          array(
              ITEMS_MAX,
              i -> quoted(i < 100 ? "http/none" + i : values.key(i % values.count).toStringUtf8()));
      catalog.add(
          "POST /v1/" + kind + "/batch-get",
          "large values after small ones, by many callers",
          () ->
              Catalog.atOnce(
                  CALLERS, () -> send(kind + "/batch-get", object("keys", missingThenLarge))));
      post(kind + "/delete", "a large value", () -> object("key", quoted("http/large")));
    }
  }

  private void addOthers(String large) {
    var longKey = "k".repeat(8_000);
    post(
        "raw/batch-put",
        "long keys",
        () ->
            object(
                "pairs",
                array(
                    ITEMS_MAX,
                    i -> object("key", quoted("http/" + i + longKey), "value", quoted(longKey)))));
    post(
        "raw/batch-delete",
        "long keys",
        () -> object("keys", array(ITEMS_MAX, i -> quoted("http/" + i + longKey))));
    post(
        "raw/compare-and-swap",
        "a large value",
        () -> object("key", quoted("http/swap"), "expected", "null", "value", large));
    post(
        "function/call",
        "a large append",
        () -> object("name", quoted("append"), "keys", "[\"http/swap\"]", "argument", large));
    post(
        "txn/commit",
        "long keys",
        () ->
            object(
                "writes",
                array(
                    ITEMS_MAX,
                    i -> object("key", quoted("http/" + i + longKey), "value", quoted(longKey)))));
    var conditions =
        array(
            400,
            i ->
                object(
                    "key",
                    quoted(DataSet.TXN_LARGE_VALUES.key(i).toStringUtf8()),
                    "equals",
                    "null"));
    refusable("txn/commit", object("conditions", conditions, "writes", "[]"));
    refusable("raw/ttl", object("key", quoted("http/swap")));
    refusable("lock/acquire", object("name", quoted("lock"), "holder", large));
    refusable("lock/holder", object("name", quoted("lock")));
    refusable("lock/renew", object("name", quoted("lock"), "token", quoted("1")));
    refusable("lock/release", object("name", quoted("lock"), "token", quoted("1")));
    for (var path : List.of("/ready", "/openapi.json")) {
      catalog.add("GET " + path, "plain", () -> Outcome.of(Http.get(cluster.httpUrl() + path)));
    }
    catalog.add("GET /v1/watch", "a snapshot of large values", this::watch);
  }

  private void post(String name, String label, Supplier<String> body) {
    catalog.add("POST /v1/" + name, label, () -> send(name, body.get()));
  }

  private void refusable(String name, String body) {
    catalog.addRefusable("POST /v1/" + name, "plain", () -> send(name, body));
  }

  private Outcome send(String name, String body) {
    return Outcome.of(Http.post(cluster.httpUrl() + "/v1/" + name, body));
  }

  /// Reads the first events, while the rest of the snapshot waits in the server.
  private Outcome watch() {
    var url =
        URI.create(
            cluster.httpUrl()
                + "/v1/watch?snapshot=true&prefix="
                + DataSet.TXN_LARGE_VALUES.prefix);
    try (var client =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        var lines =
            client
                .send(
                    HttpRequest.newBuilder(url).timeout(RealCluster.DEADLINE).build(),
                    BodyHandlers.ofLines())
                .body()) {
      var end =
          lines
              .map(line -> line.substring(0, Math.min(line.length(), 400)))
              .filter(line -> line.contains("\"changes\"") || line.contains("\"error\""))
              .limit(EVENTS)
              .reduce((_, later) -> later)
              .orElseThrow();
      return Outcome.of(new Http.Response(end.contains("\"error\"") ? 400 : 200, end));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during a watch", e);
    }
  }

  private static String keys(DataSet set) {
    return array(Math.min(ITEMS_MAX, set.count), i -> quoted(set.key(i).toStringUtf8()));
  }

  private static String quoted(String text) {
    return '"' + text + '"';
  }

  /// Each name is followed by its value in JSON.
  private static String object(String... namesAndValues) {
    var fields =
        array(
            namesAndValues.length / 2,
            i -> quoted(namesAndValues[2 * i]) + ":" + namesAndValues[2 * i + 1]);
    return "{" + fields.substring(1, fields.length() - 1) + "}";
  }
}
