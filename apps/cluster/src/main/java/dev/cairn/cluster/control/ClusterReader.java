package dev.cairn.cluster.control;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.placement.HttpServerList;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Reads the [ClusterState] from PD and from each server's `/ready`. It uses only routes that
/// release 0.2 has too.
record ClusterReader(PdHttpClient pd, JsonHttpClient http) {
  static final String EVICTION = "evict-leader-scheduler";
  static final String RULE_GROUP = "cairn-edge";
  private static final int VOTERS_MIN = 3;
  private static final String NO_RESPONSE = "no response";

  ClusterState read() {
    try (var probes = Executors.newVirtualThreadPerTaskExecutor()) {
      var servers = new ArrayList<CompletableFuture<Registration>>();
      var members = pd.get("/members");
      for (var list : List.of("members", "learners")) {
        members
            .path(list)
            .forEach(member ->
                servers.add(
                    CompletableFuture.supplyAsync(
                        () -> member(member, members.path("leader"), list.equals("learners")),
                        probes)));
      }
      var stores = stores();
      var tombstones = new ArrayList<HostPort>();
      var lagging = stores.isEmpty() ? Set.<String>of() : laggingStores();
      var evicted = evictedStores();
      for (var store : stores) {
        if (isTombstone(store)) {
          tombstones.add(address(store.at("/store/address")));
        } else {
          servers.add(CompletableFuture.supplyAsync(() -> store(store, lagging, evicted), probes));
        }
      }
      return new ClusterState(
          "",
          servers.stream().map(CompletableFuture::join).toList(),
          stores.isEmpty() ? 0 : underReplicated(stores),
          stores.isEmpty() ? 0 : edgeReplicas(),
          tombstones);
    } catch (CairnException e) {
      return ClusterState.unknown(ErrorLine.of(e));
    }
  }

  ClusterState withHttpServers(ClusterState cluster, HttpServerList list) {
    try (var probes = Executors.newVirtualThreadPerTaskExecutor()) {
      var servers = new ArrayList<CompletableFuture<Registration>>();
      list.read()
          .forEach((address, status) ->
              servers.add(
                  CompletableFuture.supplyAsync(() -> httpServer(address, status), probes)));
      return new ClusterState(
          "",
          Stream.concat(cluster.servers().stream(), servers.stream().map(CompletableFuture::join))
              .toList(),
          cluster.underReplicated(),
          cluster.edgeReplicas(),
          Stream.concat(cluster.tombstones().stream(), list.tombstones().stream()).toList());
    }
  }

  private Registration httpServer(HostPort address, HostPort status) {
    var problem = probe(status);
    return new Registration(
        Server.Kind.HTTP,
        address.toString(),
        address,
        status.toString(),
        0,
        false,
        problem,
        !problem.startsWith(NO_RESPONSE),
        "");
  }

  private List<JsonNode> stores() {
    try {
      return readStores();
    } catch (CairnException e) {
      if (e.code() != ErrorCode.REQUEST_FAILED) {
        throw e;
      }
      // PD refuses the request before the bootstrap, which may have happened since.
      return isBootstrapped() ? readStores() : List.of();
    }
  }

  private List<JsonNode> readStores() {
    return pd.get("/stores?state=0&state=1&state=2").path("stores").valueStream().toList();
  }

  /// Before the bootstrap, PD reports Go's zero time.
  private boolean isBootstrapped() {
    return !pd.get("/cluster/status").path("raft_bootstrap_time").asText().startsWith("0001");
  }

  private Registration member(JsonNode member, JsonNode leader, boolean isLearner) {
    var url = member.at("/client_urls/0");
    var problem = url.asText().isEmpty() ? NO_RESPONSE : probe(address(url));
    boolean isJoining = isLearner || url.asText().isEmpty();
    return new Registration(
        Server.Kind.PD,
        member.path("name").asText(),
        address(url.asText().isEmpty() ? member.at("/peer_urls/0") : url),
        member.path("member_id").asText(),
        member.path("member_id").equals(leader.path("member_id")) ? 1 : 0,
        false,
        isJoining ? "joining" : problem,
        !problem.startsWith(NO_RESPONSE),
        "");
  }

  private Registration store(JsonNode store, Set<String> lagging, Set<String> evicted) {
    var meta = store.path("store");
    var status = store.path("status");
    var id = meta.path("id").asText();
    boolean isEdge =
        meta.path("labels")
            .valueStream()
            .anyMatch(label ->
                label.path("key").asText().equals(Topology.EDGE_LABEL)
                    && label.path("value").asText().equals(Topology.EDGE_VALUE));
    var problem = probe(address(meta.path("status_address")));
    return new Registration(
        isEdge ? Server.Kind.EDGE : Server.Kind.STORE,
        meta.path("address").asText(),
        address(meta.path("address")),
        id,
        status.path("leader_count").asInt(),
        evicted.contains(id),
        problem.isEmpty() && lagging.contains(id) ? "some of its replicas lag" : problem,
        !problem.startsWith(NO_RESPONSE),
        meta.path("state_name").asText().equals("Offline")
            ? status
                .path("removal_blocked")
                .asText("replicas left: " + status.path("region_count").asInt())
            : "");
  }

  private String probe(HostPort server) {
    try {
      var response = http.send("GET", http.uri(server, "/ready?level=full"), null);
      return response.statusCode() == 200
          ? ""
          : "not ready (" + response.body().lines().findFirst().orElse("") + ")";
    } catch (IOException e) {
      return NO_RESPONSE + " (" + e.getMessage() + ")";
    }
  }

  private Set<String> evictedStores() {
    return pd.get("/schedulers").valueStream().noneMatch(name -> name.asText().equals(EVICTION))
        ? Set.of()
        : pd.get("/scheduler-config/" + EVICTION + "/list")
            .path("store-id-ranges")
            .propertyStream()
            .map(Map.Entry::getKey)
            .collect(toSet());
  }

  private Set<String> laggingStores() {
    return Stream.concat(
            regions("pending-peer").flatMap(region -> region.path("pending_peers").valueStream()),
            regions("down-peer")
                .flatMap(region -> region.path("down_peers").valueStream())
                .map(down -> down.path("peer")))
        .filter(ClusterReader::isVoter)
        .map(peer -> peer.path("store_id").asText())
        .collect(toSet());
  }

  /// PD's check for missing peers counts a learner as present, and also a peer on a store that has
  /// been replaced.
  private int underReplicated(List<JsonNode> stores) {
    int wanted = pd.get("/config/replicate").path("max-replicas").asInt();
    if (wanted < VOTERS_MIN) {
      return pd.get("/regions/count").path("count").asInt();
    }
    var gone =
        stores.stream()
            .filter(store -> isTombstone(store) && store.at("/status/region_count").asInt() > 0)
            .map(store -> store.at("/store/id").asText())
            .collect(toSet());
    return (int)
        Stream.of(regions("miss-peer"), regions("learner-peer"), regionsOn(gone))
            .flatMap(regions -> regions)
            .filter(region -> votersOutside(gone, region) < wanted)
            .map(region -> region.path("id"))
            .distinct()
            .count();
  }

  /// The number of Regions that have no quorum without these stores.
  int regionsNeeding(Set<String> stores) {
    return (int)
        regionsOn(stores)
            .filter(region -> 2 * votersOutside(stores, region) <= votersOutside(Set.of(), region))
            .map(region -> region.path("id"))
            .distinct()
            .count();
  }

  private Stream<JsonNode> regionsOn(Set<String> stores) {
    return stores.stream()
        .flatMap(id -> pd.get("/regions/store/" + id).path("regions").valueStream());
  }

  private static long votersOutside(Set<String> stores, JsonNode region) {
    return region
        .path("peers")
        .valueStream()
        .filter(peer -> isVoter(peer) && !stores.contains(peer.path("store_id").asText()))
        .count();
  }

  private static boolean isTombstone(JsonNode store) {
    return store.at("/store/state_name").asText().equals("Tombstone");
  }

  private int edgeReplicas() {
    return pd.get("/config/replicate").path("enable-placement-rules").asBoolean()
        ? pd.get("/config/rules/group/" + RULE_GROUP).at("/0/count").asInt()
        : 0;
  }

  private Stream<JsonNode> regions(String check) {
    return pd.get("/regions/check/" + check).path("regions").valueStream();
  }

  private static boolean isVoter(JsonNode peer) {
    return !peer.path("is_learner").asBoolean();
  }

  private static HostPort address(JsonNode text) {
    return HostPort.parse(text.asText(), "an address from PD");
  }
}
