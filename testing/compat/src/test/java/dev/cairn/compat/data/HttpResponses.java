package dev.cairn.compat.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.client.CairnClient;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Sends HTTP requests to a fixture's servers, and lists what a program may rely on in each
/// response. A later release may add facts, but not lose one.
///
/// ```
/// http.txt = (request "\n" (fact "\n")* "\n")*
/// request  = ("api" | "pd" | "store") " " method " " path [" " body]
/// fact     = "status " code | "type " media type | [event] JSON path " " (JSON type | value)
/// ```
///
/// The strings and booleans of the HTTP API have their values, and all else only its type. In a
/// request, `TOKEN` stands for the last fencing token.
final class HttpResponses implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// The fields of the HTTP API whose values may differ.
  private static final Set<String> VARYING = Set.of("message", "timestamp", "token", "expires_at");

  /// The fields of the OpenAPI document that are only for readers.
  private static final Set<String> PROSE = Set.of("description", "summary", "example", "info");

  /// For the heartbeats that fill PD's responses.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(3);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpApiServer api;
  private final Map<String, String> urls;
  private String token = "";

  private enum Detail {
    TYPES,
    /// Values, but not their positions in arrays.
    SCHEMA,
    VALUES
  }

  HttpResponses(FixtureCluster cluster) {
    var pd = cluster.pd.clientAddress();
    api =
        new HttpApiServer(
            new HttpApiConfig(
                new HostPort("127.0.0.1", 0),
                List.of(pd),
                Tls.NONE,
                _ ->
                    CairnClient.builder(pd)
                        .timeout(LocalServers.TIMEOUT)
                        .requestTimeout(LocalServers.TIMEOUT),
                "DEFAULT",
                LocalServers.TIMEOUT,
                LocalServers.TIMEOUT));
    urls =
        Map.of(
            "api",
            api.start(),
            "pd",
            "http://" + pd,
            "store",
            "http://" + cluster.store.statusAddress());
  }

  /// Arguments: the directory that [OperationsFixtureWriter] has written, the file of requests, and
  /// the file to write.
  static void main(String[] arguments) throws IOException, InterruptedException {
    FixtureWriter.haltOnFailure();
    var lines = new ArrayList<String>();
    try (var cluster = OperationsData.start(Path.of(arguments[0]), OperationsData.NOW);
        var responses = new HttpResponses(cluster)) {
      Thread.sleep(SETTLE_TIME);
      for (var request : Files.readAllLines(Path.of(arguments[1]))) {
        lines.add(request);
        lines.addAll(responses.send(request));
        lines.add("");
      }
    }
    Files.write(Path.of(arguments[2]), lines);
  }

  /// Returns the facts of the response.
  Set<String> send(String request) throws IOException, InterruptedException {
    var words = request.replace("TOKEN", token).split(" ", 4);
    var response =
        http.send(
            HttpRequest.newBuilder(URI.create(urls.get(words[0])).resolve(words[2]))
                .method(words[1], BodyPublishers.ofString(words.length > 3 ? words[3] : ""))
                .timeout(LocalServers.TIMEOUT)
                .build(),
            BodyHandlers.ofLines());
    var type = response.headers().firstValue("content-type").orElse("none").split(";", -1)[0];
    var facts = new LinkedHashSet<>(List.of("status " + response.statusCode(), "type " + type));
    try (var body = response.body()) {
      if (type.equals("text/event-stream")) {
        addEvents(facts, body.limit(1000).iterator());
      } else if (type.equals("application/json")) {
        var json = JSON.readTree(body.collect(Collectors.joining()));
        token = json.path("token").asText(token);
        var ofApi = words[2].equals("/openapi.json") ? Detail.SCHEMA : Detail.VALUES;
        add(facts, "$", json, words[0].equals("api") ? ofApi : Detail.TYPES);
      }
    }
    return facts;
  }

  /// Reads up to the first changes or error. Whether progress comes before them is a matter of
  /// time.
  private static void addEvents(Set<String> facts, Iterator<String> lines) throws IOException {
    var event = "";
    while (lines.hasNext()) {
      var line = lines.next();
      var value = line.substring(line.indexOf(':') + 1).strip();
      if (line.startsWith("event:")) {
        event = value;
      } else if (line.startsWith("data:") && !event.equals("progress")) {
        add(facts, event + " $", JSON.readTree(value), Detail.VALUES);
        if (!event.equals("start")) {
          return;
        }
      }
    }
  }

  private static void add(Set<String> facts, String path, JsonNode node, Detail detail) {
    boolean hasValue = detail != Detail.TYPES && (node.isTextual() || node.isBoolean());
    if (node.isArray() && detail == Detail.VALUES) {
      facts.add(path + " array of " + node.size());
    } else if (detail != Detail.SCHEMA || node.isValueNode()) {
      facts.add(
          path + " " + (hasValue ? node : node.getNodeType().name().toLowerCase(Locale.ROOT)));
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      add(facts, path + (detail == Detail.VALUES ? "[" + i + "]" : "[]"), node.get(i), detail);
    }
    for (var field : node.properties()) {
      var name = field.getKey();
      if (detail != Detail.SCHEMA || !PROSE.contains(name)) {
        boolean varies = detail == Detail.VALUES && VARYING.contains(name);
        add(facts, path + "." + name, field.getValue(), varies ? Detail.TYPES : detail);
      }
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    api.close();
  }
}
