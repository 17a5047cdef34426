package dev.cairn.tools.drill;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.tls.Tls;
import dev.cairn.tools.io.JsonHttp;
import dev.cairn.tools.io.PdHttp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;

/// Injects a drill's fault and describes it. Not thread-safe.
final class Strike {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(60);

  private final ClusterConnection cluster;
  private final Watch watch;
  private final Consumer<String> say;

  /// `say` receives each action as it happens.
  Strike(ClusterConnection cluster, Watch watch, Consumer<String> say) {
    this.cluster = cluster;
    this.watch = watch;
    this.say = say;
  }

  /// Transfers the leader of the first watched Region; works on any cluster.
  String region(PdHttp pd) {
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
    var what = "the leader of Region %d is moved off store %d".formatted(id, from);
    say.accept(what);
    watch.regionLost(id);
    var wish = JsonNodeFactory.instance.objectNode().put("name", "transfer-leader");
    pd.send("POST", "/operators", wish.put("region_id", id).put("to_store_id", to));
    return what;
  }

  private static boolean isUp(PdHttp pd, long store) {
    return pd.get("/store/" + store).path("store").path("state_name").asText().equals("Up");
  }

  /// Injects the fault into a cluster that the drill started.
  String own(Kind kind, Fleet fleet, Health health) {
    return switch (kind) {
      case REGION_DOWN ->
          region(new PdHttp(fleet.pdAddresses(), new JsonHttp(Load.PATIENCE, Tls.NONE)));
      case STORE_DOWN -> {
        var victim = busiest(fleet);
        victim.server.kill();
        yield lost(victim.server + " is killed (SIGKILL)", victim.id);
      }
      case PARTITION -> {
        var victim = busiest(fleet);
        fleet.cutOff(victim.server);
        yield lost(victim.server + " is cut off from PD and the other stores", victim.id);
      }
      case PD_DOWN -> {
        var leader = pdLeader(fleet, null);
        leader.kill();
        yield announced(leader + ", the PD leader, is killed (SIGKILL)");
      }
      case PD_PAUSE -> {
        var leader = pdLeader(fleet, null);
        leader.pause();
        yield announced(leader + ", the PD leader, is paused (SIGSTOP)");
      }
      case PD_DISK_HANG -> {
        var leader = pdLeader(fleet, null);
        fleet.hangDisk(leader);
        var what = announced("the disk of " + leader + ", the PD leader, hangs");
        // Wait for a new leader: until then, timestamps are served from memory.
        var _ = pdLeader(fleet, leader);
        yield what;
      }
      case ROLLING_RESTART -> restartAll(fleet, health);
      case IO_HANG, SLOW_DISK -> throw new IllegalArgumentException(kind + " is run by DiskDrill");
    };
  }

  private record Victim(Server server, long id) {}

  /// The store that leads the most watched Regions.
  private Victim busiest(Fleet fleet) {
    var led =
        watch.regions().stream()
            .collect(
                Collectors.groupingBy(
                    region -> region.getLeader().getStoreId(), Collectors.counting()));
    long id = led.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
    var address =
        PdClient.await(cluster.pd().stores(false)).stream()
            .filter(store -> store.getId() == id)
            .map(Store::getAddress)
            .findFirst()
            .orElseThrow();
    return new Victim(fleet.at(address), id);
  }

  /// Waits for a PD leader other than `old`.
  private Server pdLeader(Fleet fleet, @Nullable Server old) {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < ELECTION_MAX.toNanos()) {
      var urls = PdClient.await(cluster.pd().members()).getLeader().getClientUrlsList();
      var leader = urls.isEmpty() ? old : fleet.at(urls.getFirst().substring("http://".length()));
      if (leader != null && leader != old) {
        return leader;
      }
      Health.pause();
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "%s PD leader after %d s"
            .formatted(old == null ? "no" : "no other", ELECTION_MAX.toSeconds()));
  }

  /// Restarts as in an upgrade: one server at a time, the PD leader last, each after all others are
  /// ready.
  private String restartAll(Fleet fleet, Health health) {
    var ids =
        PdClient.await(cluster.pd().stores(false)).stream()
            .collect(Collectors.toMap(Store::getAddress, Store::getId));
    for (var store : fleet.stores()) {
      long id = ids.getOrDefault(store.address(), 0L);
      lost(store + " is restarted", id);
      restart(store, health);
    }
    var leader = pdLeader(fleet, null);
    var pds = new ArrayList<>(fleet.pds());
    pds.sort(Comparator.comparing(pd -> pd == leader));
    for (var pd : pds) {
      announced(pd + " is restarted");
      restart(pd, health);
    }
    return "%d stores and %d PDs are restarted".formatted(fleet.stores().size(), pds.size());
  }

  private static void restart(Server server, Health health) {
    server.stop();
    server.start();
    health.awaitReady();
  }

  private String lost(String what, long store) {
    say.accept(what);
    watch.storeLost(store);
    return what;
  }

  private String announced(String what) {
    say.accept(what);
    return what;
  }
}
