package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;

/// Injects a drill's fault and describes it. Not thread-safe.
final class FaultInjector {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(60);

  private final ClusterConnection cluster;
  private final LeaderWatcher watch;
  private final Consumer<String> progress;

  /// `progress` receives each action as it happens.
  FaultInjector(ClusterConnection cluster, LeaderWatcher watch, Consumer<String> progress) {
    this.cluster = cluster;
    this.watch = watch;
    this.progress = progress;
  }

  /// Transfers the leader of the first watched Region; works on any cluster.
  String transferLeader(PdHttpClient pd) {
    var region = watch.regions().getFirst();
    long id = region.getRegion().getId();
    long from = region.getLeader().getStoreId();
    long to =
        region.getRegion().getPeersList().stream()
            .mapToLong(peer -> peer.getStoreId())
            .filter(store -> store != from && isUp(pd, store))
            .findFirst()
            .orElseThrow(() ->
                new CairnException(
                    ErrorCode.REQUEST_FAILED,
                    "no other store that is Up has a replica of Region " + id));
    var description = "the leader of Region %d is moved off store %d".formatted(id, from);
    progress.accept(description);
    watch.regionLost(id);
    pd.transferLeader(id, to);
    return description;
  }

  private static boolean isUp(PdHttpClient pd, long store) {
    return pd.store(store).store().stateName().equals("Up");
  }

  /// Injects the fault into a cluster that the drill started.
  String inject(DrillKind kind, ServerProcessGroup fleet, ClusterHealthWaiter health) {
    return switch (kind) {
      case REGION_DOWN -> transferLeader(health.pd());
      case STORE_DOWN -> {
        var victim = busiest(fleet);
        victim.server.kill();
        yield reportStoreLost(victim.server + " is killed (SIGKILL)", victim.id);
      }
      case STORE_PAUSE -> {
        var victim = busiest(fleet);
        victim.server.pause();
        yield reportStoreLost(victim.server + " is paused (SIGSTOP)", victim.id);
      }
      case PARTITION -> {
        var victim = busiest(fleet);
        fleet.partition(victim.server);
        yield reportStoreLost(
            victim.server + " is cut off from PD and the other stores", victim.id);
      }
      case PD_DOWN -> {
        var leader = pdLeader(fleet, null);
        leader.kill();
        yield report(leader + ", the PD leader, is killed (SIGKILL)");
      }
      case PD_PAUSE -> {
        var leader = pdLeader(fleet, null);
        leader.pause();
        yield report(leader + ", the PD leader, is paused (SIGSTOP)");
      }
      case PD_DISK_HANG -> {
        var leader = pdLeader(fleet, null);
        fleet.hangDisk(leader);
        var description = report("the disk of " + leader + ", the PD leader, hangs");
        // Wait for a new leader: until then, timestamps are served from memory.
        var _ = pdLeader(fleet, leader);
        yield description;
      }
      case ROLLING_RESTART -> restartAll(fleet, health);
      case IO_HANG, SLOW_DISK -> throw new IllegalArgumentException(kind + " is run by DiskDrill");
      case SITE_DOWN -> throw new IllegalArgumentException(kind + " is run by SiteDrill");
      case OVERLOAD -> throw new IllegalArgumentException(kind + " is run by OverloadDrill");
    };
  }

  private record Victim(ServerProcess server, long id) {}

  /// The store that leads the most watched Regions.
  private Victim busiest(ServerProcessGroup fleet) {
    var leaderCounts =
        watch.regions().stream()
            .collect(
                Collectors.groupingBy(
                    region -> region.getLeader().getStoreId(), Collectors.counting()));
    long id =
        leaderCounts.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
    var address =
        PdClient.await(cluster.pd().stores(false)).stream()
            .filter(store -> store.getId() == id)
            .map(Store::getAddress)
            .findFirst()
            .orElseThrow();
    return new Victim(fleet.serverAt(address), id);
  }

  /// Waits for a PD leader other than `old`.
  private ServerProcess pdLeader(ServerProcessGroup fleet, @Nullable ServerProcess old) {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < ELECTION_MAX.toNanos()) {
      var urls = PdClient.await(cluster.pd().members()).getLeader().getClientUrlsList();
      var leader =
          urls.isEmpty() ? old : fleet.serverAt(urls.getFirst().substring("http://".length()));
      if (leader != null && leader != old) {
        return leader;
      }
      ClusterHealthWaiter.pause();
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "%s PD leader after %d s"
            .formatted(old == null ? "no" : "no other", ELECTION_MAX.toSeconds()));
  }

  /// Restarts as in an upgrade: one server at a time, the PD leader last, each after all others are
  /// ready.
  private String restartAll(ServerProcessGroup fleet, ClusterHealthWaiter health) {
    var ids =
        PdClient.await(cluster.pd().stores(false)).stream()
            .collect(Collectors.toMap(Store::getAddress, Store::getId));
    for (var store : fleet.stores()) {
      long id = ids.getOrDefault(store.address(), 0L);
      reportStoreLost(store + " is restarted", id);
      restart(store, health);
    }
    var leader = pdLeader(fleet, null);
    var pds = new ArrayList<>(fleet.pds());
    pds.sort(Comparator.comparing(pd -> pd == leader));
    for (var pd : pds) {
      report(pd + " is restarted");
      restart(pd, health);
    }
    return "%d stores and %d PDs are restarted".formatted(fleet.stores().size(), pds.size());
  }

  private static void restart(ServerProcess server, ClusterHealthWaiter health) {
    server.restart();
    health.awaitReady();
  }

  private String reportStoreLost(String description, long store) {
    progress.accept(description);
    watch.storeLost(store);
    return description;
  }

  private String report(String description) {
    progress.accept(description);
    return description;
  }
}
