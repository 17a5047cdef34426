package dev.cairn.it.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Http.Response;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// PD members and stores on the hosts of a [Network], which kills them when it closes.
///
/// The addresses of its [Member]s are IP addresses that the test JVM reaches, whatever the servers
/// advertise.
public final class HostCluster {

  private static final int REPLICAS = 3;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final List<Member> pds;
  private final List<Member> stores;
  private final Map<Member, Host> hosts;
  private final Http http;
  private final String scheme;

  HostCluster(
      List<Member> pds, List<Member> stores, Map<Member, Host> hosts, @Nullable SSLContext tls) {
    this.pds = List.copyOf(pds);
    this.stores = List.copyOf(stores);
    this.hosts = Map.copyOf(hosts);
    this.http = new Http(tls, CONNECT_TIMEOUT, REQUEST_TIMEOUT);
    this.scheme = tls == null ? "http://" : "https://";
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
    return http.send(method, scheme + member.statusAddress() + path, "");
  }

  /// The tail of every log, for failure messages.
  public String describe() {
    return members().stream().map(this::host).map(Host::logTails).collect(Collectors.joining());
  }
}
