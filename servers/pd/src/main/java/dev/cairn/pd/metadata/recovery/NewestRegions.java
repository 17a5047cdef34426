package dev.cairn.pd.metadata.recovery;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The newest version of each key's Region among replicas that may lag or be stale.
final class NewestRegions {
  private static final Comparator<Region> NEWEST_FIRST =
      Comparator.<Region>comparingLong(region -> region.epoch().version())
          .thenComparingLong(region -> region.epoch().confVer())
          .reversed();

  private final TreeMap<Key, Region> byStart = new TreeMap<>();
  private final Map<Long, Region> byId = new HashMap<>();

  NewestRegions(List<Region> replicas) {
    for (var region : replicas.stream().sorted(NEWEST_FIRST).toList()) {
      if (!region.peers().isEmpty() && !byId.containsKey(region.id()) && !overlaps(region)) {
        byStart.put(region.range().start(), region);
        byId.put(region.id(), region);
      }
    }
  }

  private boolean overlaps(Region region) {
    var end = region.range().end();
    var last = end.isEmpty() ? byStart.lastEntry() : byStart.lowerEntry(end);
    return last != null && last.getValue().range().overlaps(region.range());
  }

  /// The Regions in key order.
  Collection<Region> regions() {
    return byStart.values();
  }

  /// The stores that hold replicas. A replica that moved away may know of later ones than any
  /// replica that has been reported.
  SortedSet<Long> stores(List<Region> formerReplicas) {
    var named = new ArrayList<>(regions());
    for (var former : formerReplicas) {
      var known = byId.get(former.id());
      if (known != null && known.epoch().isOlderThan(former.epoch())) {
        named.add(former);
      }
    }
    var stores = new TreeSet<Long>();
    named.forEach(region -> region.peers().forEach(peer -> stores.add(peer.store())));
    return stores;
  }

  /// The ranges that are in no Region.
  List<KeyRange> gaps() {
    var gaps = new ArrayList<KeyRange>();
    var covered = Key.EMPTY;
    for (var region : regions()) {
      if (!region.range().start().equals(covered)) {
        gaps.add(new KeyRange(covered, region.range().start()));
      }
      covered = region.range().end();
    }
    if (byStart.isEmpty() || !covered.isEmpty()) {
      gaps.add(new KeyRange(covered, Key.EMPTY));
    }
    return gaps;
  }

  /// The most common number of voters; the higher one in a tie, and 0 without Regions.
  int usualVoterCount() {
    var counts =
        regions().stream()
            .collect(
                Collectors.groupingBy(
                    region -> region.peers().stream().filter(peer -> !peer.isLearner()).count(),
                    Collectors.counting()));
    return counts.entrySet().stream()
        .max(Map.Entry.<Long, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
        .map(entry -> entry.getKey().intValue())
        .orElse(0);
  }
}
