package dev.cairn.cluster.control;

import static java.math.BigInteger.ONE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.MembersResponse.Header;
import dev.cairn.net.pdapi.MembersResponse.Member;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.RegionResponse.Listing;
import dev.cairn.net.pdapi.ReplicationResponse;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.net.pdapi.StoreResponse.Label;
import dev.cairn.net.pdapi.StoreResponse.Meta;
import dev.cairn.net.pdapi.StoreResponse.Status;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// PD's HTTP API with fixed responses, in which `'` stands for `"`. Any other route gives an empty
/// list.
final class FakePd implements AutoCloseable {
  /// Fails a request.
  static final String ERROR = "'error'";

  static final String NOT_FOUND = "'not found'";

  final Map<String, String> responses = new ConcurrentHashMap<>();
  final List<String> changes = new CopyOnWriteArrayList<>();
  final JsonHttpClient http = JsonHttpClient.local(Duration.ofMinutes(1));
  final PdHttpClient client;
  private final HttpServer server;

  FakePd() throws IOException {
    setMembers();
    setReplication("", false, null);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            var path = exchange.getRequestURI().getPath().replace("/pd/api/v1", "");
            if (!exchange.getRequestMethod().equals("GET")) {
              changes.add(
                  path
                      + " "
                      + new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                          .replace('"', '\''));
            }
            var empty = path.startsWith("/regions") ? json(new Listing(0, List.of())) : "[]";
            var body = responses.getOrDefault(path, empty);
            exchange.sendResponseHeaders(
                body.equals(ERROR) ? 500 : body.equals(NOT_FOUND) ? 404 : 200, 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
          }
        });
    server.start();
    client = new PdHttpClient(List.of("127.0.0.1:" + server.getAddress().getPort()), http);
  }

  static String json(Record response) {
    return PdJson.MAPPER.valueToTree(response).toString();
  }

  static Member member(@Nullable Map<String, String> labels) {
    return new Member("pd", ONE, List.of(), List.of(), 0, labels, "", "", "");
  }

  void setMembers(Member... members) {
    var leader = member(null);
    var all = new MembersResponse(new Header(ONE), List.of(members), List.of(), leader, leader);
    responses.put("/members", json(all));
  }

  void setReplication(String labels, boolean isStrict, @Nullable String zone) {
    responses.put(
        "/config/replicate", json(new ReplicationResponse(3, labels, isStrict, false, zone)));
  }

  /// The only store. It has the id 1 and two Regions.
  void setStore(String state, String statusAddress, Label... labels) {
    var meta =
        new Meta(
            1, "a:1", 0, List.of(labels), "", "", statusAddress, "", 0, "", 0, false, 0, state);
    var status =
        new Status(
            "", "", "", 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, "", List.of(), "", "", "", "", 0, 0, 0, false,
            "", "", "");
    var store = new StoreResponse(meta, status);
    responses.put("/store/1", json(store));
    responses.put("/stores", json(new StoreResponse.Listing(1, List.of(store))));
  }

  HostPort address() {
    return new HostPort("127.0.0.1", server.getAddress().getPort());
  }

  @Override
  public void close() {
    http.close();
    server.stop(0);
  }
}
