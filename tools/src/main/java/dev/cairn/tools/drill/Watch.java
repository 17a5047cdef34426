package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.PdClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.pdpb.Region;

/// Polls PD for the leaders of the drill's Regions and prints changes. Thread-safe.
final class Watch implements AutoCloseable {
  private static final ByteString FROM = ByteString.copyFromUtf8(Load.PREFIX);
  private static final ByteString TO = ByteString.copyFromUtf8("cairn-drill0");

  private final ClusterConnection cluster;
  private final List<String> places;
  private final Standstills writes;
  private final Consumer<String> show;
  private final LeaderTable table;
  private final Thread thread;
  private volatile List<Region> regions;
  private volatile boolean stopping;
  private boolean begun;

  /// Starts polling.
  ///
  /// @param places the key prefixes that clients write to
  /// @param show receives the table's lines
  Watch(ClusterConnection cluster, List<String> places, Standstills writes, Consumer<String> show) {
    this.cluster = cluster;
    this.places = List.copyOf(places);
    this.writes = writes;
    this.show = show;
    this.regions = ask();
    var used =
        regions.stream()
            .filter(region -> !placesIn(region).isEmpty())
            .map(region -> region.getRegion().getId())
            .collect(Collectors.toSet());
    this.table = new LeaderTable(leaders(regions), used);
    this.thread = Thread.ofVirtual().start(this::watch);
  }

  private List<Region> ask() {
    return PdClient.await(cluster.pd().scanRegions(FROM, TO, 0));
  }

  private static Map<Long, Long> leaders(List<Region> regions) {
    var leaders = new HashMap<Long, Long>();
    for (var region : regions) {
      leaders.put(region.getRegion().getId(), region.getLeader().getStoreId());
    }
    return leaders;
  }

  /// The Regions, with the leaders last reported to PD.
  List<Region> regions() {
    return regions;
  }

  /// Records that a store lost all its leaders.
  void storeLost(long store) {
    show(table.storeLost(store, System.nanoTime()));
  }

  /// Records that a Region lost its leader.
  void regionLost(long region) {
    show(List.of(table.regionLost(region, System.nanoTime())));
  }

  private synchronized void show(List<LeaderTable.Row> rows) {
    if (!rows.isEmpty() && !begun) {
      begun = true;
      show.accept(LeaderTable.HEADER);
    }
    rows.forEach(row -> show.accept(row.toString()));
  }

  LeaderTable table() {
    return table;
  }

  private void watch() {
    while (!stopping) {
      try {
        regions = ask();
        show(table.look(leaders(regions), this::isWritten, System.nanoTime()));
        Health.pause();
      } catch (CairnException _) {
        // PD is the drill's target, or the watcher is closing; the loop condition decides.
      }
    }
  }

  private boolean isWritten(long region, long sinceNanos) {
    return regions.stream()
        .filter(one -> one.getRegion().getId() == region)
        .flatMap(one -> placesIn(one).stream())
        .allMatch(place -> writes.goesOnSince(place, sinceNanos));
  }

  private List<String> placesIn(Region region) {
    return places.stream()
        .filter(place -> holds(region.getRegion(), ByteString.copyFromUtf8(place)))
        .toList();
  }

  private static boolean holds(kvproto.metapb.Region region, ByteString key) {
    var order = ByteString.unsignedLexicographicalComparator();
    return order.compare(region.getStartKey(), key) <= 0
        && (region.getEndKey().isEmpty() || order.compare(key, region.getEndKey()) < 0);
  }

  @Override
  public void close() {
    stopping = true;
    thread.interrupt();
  }
}
