package dev.cairn.cluster.control;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.ClusterResponse;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.HttpServerList;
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

/// Reads the [ClusterState] from PD and from each server's `/ready`.
record ClusterReader(PdHttpClient pd, JsonHttpClient http) {
  static final String EVICTION = "evict-leader-scheduler";
  static final String RULE_GROUP = "cairn-edge";
  private static final int VOTERS_MIN = 3;
  private static final String NO_RESPONSE = "no response";

  /// The settings of the [#EVICTION] scheduler.
  private record Eviction(@JsonProperty("store-id-ranges") Map<String, JsonNode> stores) {}

  private record Rule(int count) {}

  ClusterState read() {
    try (var probes = Executors.newVirtualThreadPerTaskExecutor()) {
      var servers = new ArrayList<CompletableFuture<Registration>>();
      var members = pd.members();
      for (var list : List.of(members.members(), members.learners())) {
        list.forEach(member ->
            servers.add(CompletableFuture.supplyAsync(() -> member(member, members), probes)));
      }
      var stores = stores();
      var tombstones = new ArrayList<HostPort>();
      var lagging = stores.isEmpty() ? Set.<String>of() : laggingStores();
      var evicted = evictedStores();
      for (var store : stores) {
        if (store.store().isTombstone()) {
          tombstones.add(address(store.store().address()));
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

  private List<StoreResponse> stores() {
    try {
      return pd.storesWithTombstones();
    } catch (CairnException e) {
      if (e.code() != ErrorCode.REQUEST_FAILED) {
        throw e;
      }
      // PD refuses the request before the bootstrap, which may have happened since.
      var status = pd.get("/cluster/status", ClusterResponse.Status.class);
      return status.isBootstrapped() ? pd.storesWithTombstones() : List.of();
    }
  }

  private Registration member(MembersResponse.Member member, MembersResponse all) {
    var url = member.clientUrl();
    var problem = url.isEmpty() ? NO_RESPONSE : probe(address(url));
    boolean isJoining = all.learners().contains(member) || url.isEmpty();
    return new Registration(
        Server.Kind.PD,
        member.name(),
        address(url.isEmpty() ? member.peerUrls().getFirst() : url),
        member.memberId().toString(),
        member.memberId().equals(all.leader().memberId()) ? 1 : 0,
        false,
        isJoining ? "joining" : problem,
        !problem.startsWith(NO_RESPONSE),
        "");
  }

  private Registration store(StoreResponse store, Set<String> lagging, Set<String> evicted) {
    var meta = store.store();
    var id = String.valueOf(meta.id());
    boolean isEdge = meta.hasLabel(Topology.EDGE_LABEL, Topology.EDGE_VALUE);
    var problem = probe(address(meta.statusAddress()));
    return new Registration(
        isEdge ? Server.Kind.EDGE : Server.Kind.STORE,
        meta.address(),
        address(meta.address()),
        id,
        store.status().leaderCount(),
        evicted.contains(id),
        problem.isEmpty() && lagging.contains(id) ? "some of its replicas lag" : problem,
        !problem.startsWith(NO_RESPONSE),
        meta.stateName().equals("Offline") ? removalProgress(store.status()) : "");
  }

  private static String removalProgress(StoreResponse.Status status) {
    var obstacle = status.removalBlocked();
    return obstacle.isEmpty() ? "replicas left: " + status.regionCount() : obstacle;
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
    return List.of(pd.get("/schedulers", String[].class)).contains(EVICTION)
        ? pd.get("/scheduler-config/" + EVICTION + "/list", Eviction.class).stores().keySet()
        : Set.of();
  }

  private Set<String> laggingStores() {
    return voterStores(
            Stream.concat(
                regions("pending-peer").flatMap(region -> region.pendingPeers().stream()),
                regions("down-peer")
                    .flatMap(region -> region.downPeers().stream())
                    .map(RegionResponse.DownPeer::peer)))
        .collect(toSet());
  }

  /// PD's check for missing peers counts a learner as present, and also a peer on a store that has
  /// been replaced.
  private int underReplicated(List<StoreResponse> stores) {
    int wanted = pd.replication().maxReplicas();
    if (wanted < VOTERS_MIN) {
      return pd.regionCount();
    }
    var gone =
        stores.stream()
            .filter(store -> store.store().isTombstone() && store.status().regionCount() > 0)
            .map(store -> String.valueOf(store.store().id()))
            .collect(toSet());
    return (int)
        Stream.of(regions("miss-peer"), regions("learner-peer"), regionsOn(gone))
            .flatMap(regions -> regions)
            .filter(region -> votersOutside(gone, region) < wanted)
            .map(RegionResponse::id)
            .distinct()
            .count();
  }

  /// The number of Regions that have no quorum without these stores.
  int regionsNeeding(Set<String> stores) {
    return (int)
        regionsOn(stores)
            .filter(region -> 2 * votersOutside(stores, region) <= votersOutside(Set.of(), region))
            .map(RegionResponse::id)
            .distinct()
            .count();
  }

  private Stream<RegionResponse> regionsOn(Set<String> stores) {
    return stores.stream().flatMap(id -> pd.regions("/regions/store/" + id).stream());
  }

  private static long votersOutside(Set<String> stores, RegionResponse region) {
    return voterStores(region.peers().stream()).filter(id -> !stores.contains(id)).count();
  }

  private static Stream<String> voterStores(Stream<RegionResponse.Peer> peers) {
    return peers.filter(peer -> !peer.isLearner()).map(peer -> String.valueOf(peer.storeId()));
  }

  private int edgeReplicas() {
    if (!pd.replication().enablePlacementRules()) {
      return 0;
    }
    var rules = pd.get("/config/rules/group/" + RULE_GROUP, Rule[].class);
    return rules.length == 0 ? 0 : rules[0].count();
  }

  private Stream<RegionResponse> regions(String check) {
    return pd.regions("/regions/check/" + check).stream();
  }

  private static HostPort address(String text) {
    return HostPort.parse(text, "an address from PD");
  }
}
