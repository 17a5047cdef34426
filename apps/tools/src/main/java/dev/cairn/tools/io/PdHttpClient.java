package dev.cairn.tools.io;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.json.Json;
import dev.cairn.net.pdapi.KeyspaceResponse;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.net.pdapi.ReplicationResponse;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// A client of PD's HTTP API.
public final class PdHttpClient {
  private static final int READ_ATTEMPTS_MAX = 6;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(300);

  private final List<String> endpoints;
  private final JsonHttpClient http;

  /// Tries these PD members (`host:port`) in order. The caller closes `http`.
  public PdHttpClient(List<String> endpoints, JsonHttpClient http) {
    this.endpoints = List.copyOf(endpoints);
    this.http = http;
  }

  /// Sends a GET to the first reachable member. `path` is relative to `/pd/api/v1` unless it starts
  /// with `/pd/` or `/dashboard/`.
  public JsonNode get(String path) {
    return send("GET", path, null);
  }

  /// Like [#get(String)], for a response that must be a valid `type`; see [PdJson].
  public <T> T get(String path, Class<T> type) {
    return send("GET", path, null, type);
  }

  /// The stores that are not Tombstone.
  public List<StoreResponse> stores() {
    return get("/stores", StoreResponse.Listing.class).stores();
  }

  public List<StoreResponse> storesWithTombstones() {
    return get("/stores?state=0&state=1&state=2", StoreResponse.Listing.class).stores();
  }

  public StoreResponse store(long id) {
    return get("/store/" + id, StoreResponse.class);
  }

  /// The Regions that a route such as `/regions` or `/regions/store/4` lists.
  public List<RegionResponse> regions(String path) {
    return get(path, RegionResponse.Listing.class).regions();
  }

  /// Passes on the Regions of such a route as they arrive, since all may not fit in memory.
  public void forEachRegion(String path, Consumer<JsonNode> action) {
    try (var parser = Json.MAPPER.createParser(open(path))) {
      while (parser.nextToken() != JsonToken.START_ARRAY
          || !"regions".equals(parser.currentName())) {
        if (!parser.hasCurrentToken()) {
          throw new IOException("it has no list of Regions");
        }
      }
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        action.accept(parser.readValueAsTree());
      }
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "cannot read PD's response to "
              + path
              + ": "
              + ErrorLine.joinLines(String.valueOf(e.getMessage())),
          e);
    }
  }

  /// The body of a successful GET.
  private InputStream open(String path) {
    var body = new CompletableFuture<InputStream>();
    Function<InputStream, String> leaveUnread =
        in -> {
          body.complete(in);
          return "";
        };
    var _ =
        exchange(
            "GET",
            path,
            null,
            head ->
                head.statusCode() == 200
                    ? BodySubscribers.mapping(BodySubscribers.ofInputStream(), leaveUnread)
                    : BodyHandlers.ofString().apply(head));
    return body.join();
  }

  public int regionCount() {
    return get("/regions/count", RegionResponse.Count.class).count();
  }

  /// The store that leads the Region; 0 if PD knows none.
  public long leaderStore(long region) {
    return get("/region/id/" + region, RegionResponse.class).leader().storeId();
  }

  /// Requests the transfer without waiting for it, and returns PD's message.
  public String transferLeader(long region, long store) {
    var operator = Json.MAPPER.createObjectNode().put("name", "transfer-leader");
    operator.put("region_id", region).put("to_store_id", store);
    return send("POST", "/operators", operator).asText();
  }

  public MembersResponse members() {
    return get("/members", MembersResponse.class);
  }

  /// Creates an enabled keyspace with this id.
  public KeyspaceResponse createKeyspace(int id, String name, Map<String, String> config) {
    var body = JsonNodeFactory.instance.objectNode().put("name", name);
    config.forEach(body.putObject("config")::put);
    return send("POST", KeyspaceResponse.ROUTE + "/id/" + id, body, KeyspaceResponse.class);
  }

  public List<KeyspaceResponse> keyspaces() {
    return get(KeyspaceResponse.ROUTE, KeyspaceResponse.Page.class).keyspaces();
  }

  public ReplicationResponse replication() {
    return get(ReplicationResponse.ROUTE, ReplicationResponse.class);
  }

  public <T> T send(String method, String path, @Nullable JsonNode body, Class<T> type) {
    return PdJson.read(path, send(method, path, body), type);
  }

  /// Like [#get(String)], with any method and an optional body. If a member may have received a
  /// change without responding, the error says that the change may have been applied.
  public JsonNode send(String method, String path, @Nullable JsonNode body) {
    return exchange(method, path, body, BodyHandlers.ofString());
  }

  private JsonNode exchange(
      String method, String path, @Nullable JsonNode body, BodyHandler<String> handler) {
    var caveat = "";
    var json = body == null ? null : body.toString();
    var failures = new StringBuilder();
    for (var endpoint : endpoints) {
      var address = HostPort.parseTarget(endpoint, "--pd");
      var uri =
          http.uri(
              address,
              path.startsWith("/pd/") || path.startsWith("/dashboard/")
                  ? path
                  : "/pd/api/v1" + path);
      boolean isForwarded = true;
      try {
        var response = sendUntilAdmitted(method, uri, json, handler);
        if (response.statusCode() == 403) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              address + " rejected the request: " + response.body().strip());
        }
        // A member that has no leader, or gets no response from it, answers in plain text.
        if (response.statusCode() >= 500 && !response.body().startsWith("\"")) {
          isForwarded =
              response.headers().firstValue(JsonHttpClient.NOT_FORWARDED_HEADER).isEmpty();
          throw new IOException(ErrorLine.joinLines(response.body()));
        }
        var parsed = Json.MAPPER.readTree(response.body());
        if (response.statusCode() == 200) {
          return parsed;
        }
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "PD rejected the request: " + parsed.asText() + caveat);
      } catch (JsonProcessingException e) {
        throw new CairnException(
            ErrorCode.PD_UNREACHABLE, uri + " is not a PD: its response is not JSON", e);
      } catch (IOException failed) {
        failures.append(failures.isEmpty() ? "" : "; ").append(address).append(": ");
        failures.append(failed.getMessage());
        if (!method.equals("GET") && isForwarded && mayHaveArrived(failed)) {
          caveat = "; " + address + " did not respond, so the change may have been applied";
        }
      }
    }
    throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD is unreachable: " + failures + caveat);
  }

  /// A busy leader sheds reads with status 503 and a JSON text. They are repeated a few times.
  private HttpResponse<String> sendUntilAdmitted(
      String method, URI uri, @Nullable String json, BodyHandler<String> handler)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      var response = http.send(method, uri, json, handler);
      boolean isShed =
          method.equals("GET") && response.statusCode() == 503 && response.body().startsWith("\"");
      if (!isShed || attempt == READ_ATTEMPTS_MAX) {
        return response;
      }
      try {
        Thread.sleep(BUSY_PAUSE.multipliedBy(attempt));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return response;
      }
    }
  }

  private static boolean mayHaveArrived(IOException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof HttpConnectTimeoutException
          || cause instanceof SSLHandshakeException) {
        return false;
      }
    }
    return true;
  }

  /// Parses a response body.
  public static JsonNode parse(String response) {
    try {
      return Json.MAPPER.readTree(response);
    } catch (JsonProcessingException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the response is not JSON: " + response, e);
    }
  }

  /// Formats JSON with indentation.
  public static String pretty(JsonNode node) {
    try {
      return Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(node);
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.BUG, "cannot format the response as JSON", e);
    }
  }
}
