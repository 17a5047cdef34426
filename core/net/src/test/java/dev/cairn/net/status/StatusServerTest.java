package dev.cairn.net.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.port.FreePorts;
import dev.cairn.rpc.tls.Tls;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StatusServerTest {
  private static final StatusAddress ANY_PORT = new StatusAddress("127.0.0.1", 0, "--status-addr");

  private final List<StatusServer> open = new ArrayList<>();
  private final HttpClient client = HttpClient.newHttpClient();

  @AfterEach
  void closeServers() {
    open.forEach(StatusServer::close);
    client.close();
  }

  @Test
  void statusReturnsAnEmpty200() throws IOException, InterruptedException {
    StatusServer server = start(StatusRoutes.status());

    HttpResponse<String> response = get(server, "/status");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEmpty();
    assertThat(server.address().port()).isPositive();
  }

  /// Whether a stopping event loop closes its channels depends on a race.
  @Test
  void closingEndsIdleConnections() throws IOException {
    for (int round = 0; round < 30; round++) {
      StatusServer server = start(StatusRoutes.status());
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write("GET /status HTTP/1.1\r\n\r\n".getBytes(UTF_8));
        assertThat(socket.getInputStream().read()).isEqualTo('H');

        open.remove(server);
        server.close();

        assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).contains("200");
      }
    }
  }

  @Test
  void metricsAreInThePrometheusTextFormat() throws IOException, InterruptedException {
    var registry = new PrometheusRegistry();
    Counter.builder().name("cairn_writes").help("Writes.").register(registry).inc(7);
    StatusServer server = start(StatusRoutes.metrics(registry));

    HttpResponse<String> response = get(server, "/metrics");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type"))
        .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
    assertThat(response.body())
        .contains("# TYPE cairn_writes_total counter", "cairn_writes_total 7.0");
  }

  @Test
  void configReturnsTheCurrentJson() throws IOException, InterruptedException {
    var document = new StringBuilder("{\"storage\":{\"api-version\":1}}");
    StatusServer server = start(StatusRoutes.config(document::toString));

    HttpResponse<String> before = get(server, "/config");
    document.replace(0, document.length(), "{}");

    assertThat(before.headers().firstValue("Content-Type")).hasValue("application/json");
    assertThat(before.body()).isEqualTo("{\"storage\":{\"api-version\":1}}");
    assertThat(get(server, "/config").body()).isEqualTo("{}");
  }

  @Test
  void aFailedLivenessCheckListsItsReasons() throws IOException, InterruptedException {
    var reasons = new ArrayList<>(List.of("the disk has failed"));
    StatusServer server = start(StatusRoutes.live(() -> List.copyOf(reasons)));

    HttpResponse<String> dead = get(server, "/livez");
    reasons.clear();

    assertThat(dead.statusCode()).isEqualTo(503);
    assertThat(dead.body()).isEqualTo("the disk has failed\n");
    assertThat(get(server, "/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void aHandlerSeesTheQuery() throws IOException, InterruptedException {
    StatusServer server =
        start(new StatusRoute("/echo", query -> StatusReply.text(200, "<" + query + ">")));

    assertThat(get(server, "/echo?verbose&x=%20").body()).isEqualTo("<verbose&x=%20>");
    assertThat(get(server, "/echo").body()).isEqualTo("<>");
  }

  @Test
  void anUnknownPathNamesTheKnownOnes() throws IOException, InterruptedException {
    StatusServer server = start(StatusRoutes.status(), StatusRoutes.live(() -> List.of()));

    HttpResponse<String> response = get(server, "/status/deeper");

    assertThat(response.statusCode()).isEqualTo(404);
    assertThat(response.body()).contains("/livez", "/status");
  }

  @Test
  void onlyReadingMethodsAreServed() throws IOException, InterruptedException {
    StatusServer server = start(StatusRoutes.config(() -> "{}"));

    HttpResponse<String> post =
        send(request(server, "/config").POST(BodyPublishers.ofString("{}")).build());
    HttpResponse<String> head =
        send(request(server, "/config").method("HEAD", BodyPublishers.noBody()).build());

    assertThat(post.statusCode()).isEqualTo(405);
    assertThat(post.headers().firstValue("Allow")).hasValue("GET, HEAD");
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
  }

  @Test
  void postAcceptsOnlyJson() throws IOException, InterruptedException {
    StatusServer server =
        start(
            StatusRoutes.config(() -> "{}").with(form -> StatusReply.text(200, "<" + form + ">")));

    var post = request(server, "/config").POST(BodyPublishers.ofString("{}"));
    HttpResponse<String> page = send(post.copy().header("Content-Type", "text/plain").build());
    HttpResponse<String> json =
        send(post.copy().header("Content-Type", "application/json").build());

    assertThat(page.statusCode()).isEqualTo(415);
    assertThat(json.body()).isEqualTo("<{}>");
    assertThat(send(post.copy().build()).body()).as("without a type").isEqualTo("<{}>");
    assertThat(send(post.copy().header("Origin", "http://page.test").build()).statusCode())
        .isEqualTo(403);
  }

  @Test
  void anOversizedRequestIsRejected() throws IOException, InterruptedException {
    StatusServer server =
        start(StatusRoutes.config(() -> "{}").with(_ -> StatusReply.text(200, "taken")));

    HttpResponse<String> response =
        send(
            request(server, "/config")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("x".repeat((1 << 20) + 1)))
                .build());

    assertThat(response.statusCode()).isEqualTo(413);
  }

  @Test
  void aHandlerFailureAffectsOnlyItsRequest() throws IOException, InterruptedException {
    StatusServer server =
        start(
            StatusRoutes.status(),
            new StatusRoute(
                "/broken",
                _ -> {
                  throw new IllegalStateException("no numbers today");
                }));

    HttpResponse<String> broken = get(server, "/broken");

    assertThat(broken.statusCode()).isEqualTo(500);
    assertThat(broken.body()).contains("no numbers today");
    assertThat(get(server, "/status").statusCode()).isEqualTo(200);
  }

  @Test
  void pipelinedRequestsAreServedInOrder() throws IOException {
    StatusServer server =
        start(
            new StatusRoute("/waits", query -> StatusReply.text(200, "<" + query + ">")),
            StatusRoutes.live(() -> List.of()));

    String responses =
        exchange(
            server,
            "GET /waits?1 HTTP/1.1",
            "",
            "GET /livez HTTP/1.1",
            "",
            "GET /waits?2 HTTP/1.1",
            "Connection: close",
            "");

    assertThat(responses).containsSubsequence("<1>", "ok", "<2>");
  }

  @Test
  void aMalformedRequestIsRejectedAndTheConnectionClosed() throws IOException {
    StatusServer server = start(StatusRoutes.status());

    assertThat(exchange(server, "GET /a b c HTTP/1.1", "")).startsWith("HTTP/1.1 400");
    assertThat(exchange(server, "GET /%zz HTTP/1.1", "")).startsWith("HTTP/1.1 400");
    assertThat(exchange(server, "GET /" + "x".repeat(10_000) + " HTTP/1.1", ""))
        .startsWith("HTTP/1.1 414");
    assertThat(exchange(server, "GET / HTTP/1.1", "X: " + "x".repeat(10_000), ""))
        .startsWith("HTTP/1.1 431");
  }

  /// Sends these lines and returns everything received until the server closes the connection.
  private static String exchange(StatusServer server, String... lines) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
      var sent = String.join("\r\n", lines) + "\r\n";
      socket.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void aPortInUseNamesTheAddressAndTheFlag() {
    int taken = start(StatusRoutes.status()).address().port();

    assertThatThrownBy(() -> startAt(new StatusAddress("127.0.0.1", taken, "--status-addr")))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ADDRESS_IN_USE))
        .hasMessageContaining("127.0.0.1:" + taken)
        .hasMessageContaining("--status-addr")
        .hasMessageContaining("choose another address");
  }

  @Test
  void aNonLocalAddressIsAConfigError() {
    assertThatThrownBy(() -> startAt(new StatusAddress("192.0.2.1", 0, "--status-addr")))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFIG_INVALID))
        .hasMessageContaining("192.0.2.1:0")
        .hasMessageContaining("--status-addr");
  }

  @Test
  void aClosedServerFreesItsPort() throws IOException, InterruptedException {
    StatusServer first = startAt(new StatusAddress("127.0.0.1", FreePorts.next(), "--status-addr"));
    first.close();

    StatusServer second = startAt(first.address());

    assertThat(get(second, "/status").statusCode()).isEqualTo(200);
  }

  @Test
  void duplicateRoutesAreRejected() {
    assertThatThrownBy(() -> start(StatusRoutes.status(), StatusRoutes.status()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("/status");
  }

  @Test
  void anIpv6AddressIsWrittenInBrackets() {
    assertThat(new StatusAddress("::1", 20180, "--status-addr")).hasToString("[::1]:20180");
  }

  private StatusServer start(StatusRoute... routes) {
    StatusServer server =
        StatusServer.start(ANY_PORT, Tls.NONE, List.of(routes), SystemEnv.create().loops());
    open.add(server);
    return server;
  }

  private StatusServer startAt(StatusAddress address) {
    StatusServer server =
        StatusServer.start(
            address, Tls.NONE, List.of(StatusRoutes.status()), SystemEnv.create().loops());
    open.add(server);
    return server;
  }

  private static HttpRequest.Builder request(StatusServer server, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + server.address() + path));
  }

  private HttpResponse<String> get(StatusServer server, String path)
      throws IOException, InterruptedException {
    return send(request(server, path).build());
  }

  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return client.send(request, BodyHandlers.ofString());
  }
}
