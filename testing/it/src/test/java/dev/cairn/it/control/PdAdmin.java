package dev.cairn.it.control;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// PD's HTTP API, as the administrator. It does not verify PD's certificate, which may be for a
/// name that this JVM cannot resolve. A store is identified by its host in the topology.
final class PdAdmin implements AutoCloseable {
  /// What PD reports for a store that is being removed after [#pauseDraining].
  static final String DRAINING_PAUSED = "replica-schedule-limit is 0";

  private final String url;
  private final Http http;

  PdAdmin(Host pd, TlsConfig admin) throws GeneralSecurityException, IOException {
    var credentials = Tls.once(admin).credentials();
    var keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    keys.setKeyEntry(
        "admin", credentials.key(), new char[0], credentials.chain().toArray(Certificate[]::new));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, new char[0]);
    var tls = SSLContext.getInstance("TLS");
    tls.init(
        managers.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    this.url = "https://" + pd.ipv4() + ":2379/pd/api/v1";
    this.http = new Http(tls, RealCluster.DEADLINE, RealCluster.DEADLINE);
  }

  /// Gives the store a replica that stays, so that removing it has something to move.
  void moveReplicaTo(String host) {
    send("POST", "/config", "{\"region-schedule-limit\": 0, \"hot-region-schedule-limit\": 0}");
    long store = store(host).at("/store/id").asLong();
    RealCluster.awaiting("a voter on " + host)
        .until(() -> {
          if (!get("/operators").isEmpty()) {
            return false;
          }
          var regions = regions();
          if (regions.stream().anyMatch(region -> hasVoter(region, store))) {
            return true;
          }
          var region = regions.getLast();
          // PD refuses it while the Region is changing.
          var _ =
              http.send(
                  "POST",
                  url + "/operators",
                  """
                  {"name": "transfer-peer", "region_id": %s, "from_store_id": %s, "to_store_id": %d}
                  """
                      .formatted(region.path("id"), region.at("/leader/store_id"), store));
          return false;
        });
  }

  private static boolean hasVoter(JsonNode region, long store) {
    return region
        .path("peers")
        .valueStream()
        .anyMatch(peer ->
            peer.path("store_id").asLong() == store && !peer.path("is_learner").asBoolean());
  }

  /// PD refuses it while the Region is changing.
  void tryToMoveLastRegionTo(List<Long> stores) {
    var operator =
        "{\"name\": \"transfer-region\", \"region_id\": %s, \"to_store_ids\": %s}"
            .formatted(regions().getLast().path("id"), stores);
    var _ = http.send("POST", url + "/operators", operator);
  }

  void pauseDraining() {
    send("POST", "/config", "{\"replica-schedule-limit\": 0}");
  }

  void resumeDraining() {
    send("POST", "/config", "{\"replica-schedule-limit\": 64}");
  }

  /// `Up`, `Offline` or `Tombstone`.
  String state(String host) {
    return store(host).at("/store/state_name").asText();
  }

  /// The store with the highest id on this host.
  JsonNode store(String host) {
    return get("/stores?state=0&state=1&state=2")
        .path("stores")
        .valueStream()
        .filter(store -> store.at("/store/address").asText().startsWith(host + ":"))
        .max(comparingLong(store -> store.at("/store/id").asLong()))
        .orElseThrow();
  }

  List<JsonNode> regions() {
    return get("/regions").path("regions").valueStream().toList();
  }

  /// The labels of [#store].
  Map<String, String> labels(String host) {
    return store(host)
        .at("/store/labels")
        .valueStream()
        .collect(toMap(label -> label.path("key").asText(), label -> label.path("value").asText()));
  }

  String locationLabels() {
    return get("/config/replicate").path("location-labels").asText();
  }

  String memberId(String name) {
    return member(name).path("member_id").asText();
  }

  JsonNode member(String name) {
    return get("/members")
        .path("members")
        .valueStream()
        .filter(member -> member.path("name").asText().equals(name))
        .findAny()
        .orElseThrow();
  }

  boolean hasLeader() {
    return http.send("GET", url + "/leader", "").status() == 200;
  }

  void makeLeader(String member) {
    send("POST", "/leader/transfer/" + member, "");
    RealCluster.awaiting(member + " leads")
        .until(() -> get("/leader").path("name").asText().equals(member));
  }

  void assertNoLeadersAreEvicted() {
    assertThat(get("/schedulers").toString()).doesNotContain("evict-leader");
  }

  JsonNode get(String path) {
    return send("GET", path, "").json();
  }

  /// Repeats the request while PD has no leader.
  private Http.Response send(String method, String path, String json) {
    var response =
        RealCluster.awaiting(method + " " + path)
            .until(() -> http.send(method, url + path, json), each -> each.status() != 503);
    response.assertOk();
    return response;
  }

  @Override
  public void close() {
    http.close();
  }
}
