package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.pdpb.Region;

/// Polls PD for the leaders of the drill's Regions and prints changes. Thread-safe.
final class LeaderWatcher implements AutoCloseable {
  private static final ByteString FROM = ByteString.copyFromUtf8(DrillWorkload.PREFIX);
  private static final ByteString TO = ByteString.copyFromUtf8("cairn-drill0");

  private final ClusterConnection cluster;
  private final List<String> prefixes;
  private final DowntimeTracker writes;
  private final Consumer<String> show;
  private final LeaderTable table;
  private final Thread thread;
  private volatile List<Region> regions;
  private volatile boolean stopping;
  private boolean headerPrinted;

  /// Starts polling.
  ///
  /// @param prefixes the key prefixes that clients write to
  /// @param show receives the table's lines
  LeaderWatcher(
      ClusterConnection cluster,
      List<String> prefixes,
      DowntimeTracker writes,
      Consumer<String> show) {
    this.cluster = cluster;
    this.prefixes = List.copyOf(prefixes);
    this.writes = writes;
    this.show = show;
    this.regions = scanRegions();
    var used =
        regions.stream()
            .filter(region -> !prefixesIn(region).isEmpty())
            .map(region -> region.getRegion().getId())
            .collect(Collectors.toSet());
    this.table = new LeaderTable(leaders(regions), used);
    this.thread = Thread.ofVirtual().start(this::watch);
  }

  private List<Region> scanRegions() {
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
    if (!rows.isEmpty() && !headerPrinted) {
      headerPrinted = true;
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
        regions = scanRegions();
        show(table.update(leaders(regions), this::isWritten, System.nanoTime()));
        ClusterHealthWaiter.pause();
      } catch (CairnException _) {
        // PD is the drill's target, or the watcher is closing; the loop condition decides.
      }
    }
  }

  private boolean isWritten(long region, long sinceNanos) {
    return regions.stream()
        .filter(entry -> entry.getRegion().getId() == region)
        .flatMap(entry -> prefixesIn(entry).stream())
        .allMatch(prefix -> writes.hasSucceededSince(prefix, sinceNanos));
  }

  private List<String> prefixesIn(Region region) {
    return prefixes.stream()
        .filter(prefix -> contains(region.getRegion(), ByteString.copyFromUtf8(prefix)))
        .toList();
  }

  private static boolean contains(kvproto.metapb.Region region, ByteString key) {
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
