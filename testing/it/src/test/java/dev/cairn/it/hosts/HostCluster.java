package dev.cairn.it.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// PD members and stores on the hosts of a [Network], which kills them when it closes.
///
/// The addresses of its [Member]s are IP addresses that the test JVM reaches, whatever the servers
/// advertise.
public final class HostCluster {
  /// An HTTP response. The status is 0 if there was none, and the body then says why.
  public record Response(int status, String body) {
    /// The body, which must be JSON.
    public JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REPLICAS = 3;
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final int READ_TIMEOUT_MILLIS = 10_000;

  private final List<Member> pds;
  private final List<Member> stores;
  private final Map<Member, Host> hosts;
  private final @Nullable SSLSocketFactory tls;

  HostCluster(
      List<Member> pds,
      List<Member> stores,
      Map<Member, Host> hosts,
      @Nullable SSLSocketFactory tls) {
    this.pds = List.copyOf(pds);
    this.stores = List.copyOf(stores);
    this.hosts = Map.copyOf(hosts);
    this.tls = tls;
  }

  /// Describes three PD members and three stores, each on a new host.
  public static HostClusterBuilder on(Network network) {
    return new HostClusterBuilder(network);
  }

  public List<Member> pds() {
    return pds;
  }

  public List<Member> stores() {
    return stores;
  }

  /// The PD members and the stores.
  public List<Member> members() {
    return Stream.concat(pds.stream(), stores.stream()).toList();
  }

  /// The host that the server runs on.
  public Host host(Member member) {
    return Objects.requireNonNull(hosts.get(member), "not a member of this cluster");
  }

  /// The comma-separated client addresses of all PD members.
  public String pdAddresses() {
    return pds.stream().map(Member::address).collect(Collectors.joining(","));
  }

  /// Starts the servers that are not alive, and waits until all are ready and every Region is
  /// replicated.
  public void start() {
    members().stream()
        .map(Member::process)
        .filter(process -> !process.isAlive())
        .forEach(process -> process.start());
    members().forEach(this::awaitReady);
    RealCluster.awaiting("three voters and a leader for every Region")
        .until(() -> askPd("/regions").filter(HostCluster::isReplicated).isPresent());
  }

  private static boolean isReplicated(JsonNode response) {
    var regions = response.path("regions");
    for (var region : regions) {
      int voters = 0;
      for (var peer : region.path("peers")) {
        voters += peer.path("role_name").asText().equals("Voter") ? 1 : 0;
      }
      if (voters != REPLICAS
          || region.path("leader").path("id").asLong() == 0
          || !region.path("pending_peers").isEmpty()
          || !region.path("down_peers").isEmpty()) {
        return false;
      }
    }
    return !regions.isEmpty();
  }

  /// Waits until the server passes the checks of a rolling restart.
  public void awaitReady(Member member) {
    RealCluster.awaiting(member.name() + " is ready")
        .until(
            () -> {
              if (!member.process().isAlive()) {
                throw new AssertionError(
                    member.name() + " has exited:\n" + member.process().logTail(Host.LOG_LINES));
              }
              return get(member, "/ready?level=full");
            },
            response -> response.status() == 200);
  }

  /// Waits until a PD member names the leader, and returns that.
  public Member pdLeader() {
    var name =
        RealCluster.awaiting("a PD leader")
            .until(
                () -> askPd("/leader").map(leader -> leader.path("name").asText()).orElse(""),
                found -> !found.isEmpty());
    return pds.stream().filter(pd -> pd.name().equals(name)).findFirst().orElseThrow();
  }

  /// The first successful response of any PD member to a GET below `/pd/api/v1`.
  public Optional<JsonNode> askPd(String path) {
    return pds.stream()
        .map(pd -> get(pd, "/pd/api/v1" + path))
        .filter(response -> response.status() == 200)
        .findFirst()
        .map(Response::json);
  }

  /// Sends a GET to the server's HTTP port; with TLS, with a server's certificate.
  public Response get(Member member, String path) {
    return send(member, "GET", path);
  }

  /// Like [#get], for a POST without a body.
  public Response post(Member member, String path) {
    return send(member, "POST", path);
  }

  private Response send(Member member, String method, String path) {
    try {
      var url = URI.create((tls == null ? "http://" : "https://") + member.statusAddress() + path);
      var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls);
      }
      connection.setRequestMethod(method);
      connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
      connection.setReadTimeout(READ_TIMEOUT_MILLIS);
      int status = connection.getResponseCode();
      try (var body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Response(status, body == null ? "" : new String(body.readAllBytes(), UTF_8));
      }
    } catch (IOException e) {
      return new Response(0, e.toString());
    }
  }

  /// The tail of every log, for failure messages.
  public String describe() {
    return members().stream().map(this::host).map(Host::logTails).collect(Collectors.joining());
  }
}
