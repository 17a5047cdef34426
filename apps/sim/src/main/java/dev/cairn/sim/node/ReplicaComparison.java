package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.region.DataKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What the replicas of a Region must agree on: all data, except for the keys that the run may
/// destroy, which each store does at its own time and outside the Raft log.
final class ReplicaComparison {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private final SimulatedCluster cluster;

  /// The Regions that are known to have none of those keys.
  private final Set<RegionVersion> unaffected = new HashSet<>();

  private record RegionVersion(long region, long version) {}

  ReplicaComparison(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  private Optional<KeyRange> destroyable() {
    return cluster.hasBreaks() ? cluster.breaks().destroyable() : Optional.empty();
  }

  /// A digest of a replica's Region and data.
  long digest(MemoryEngine engine, Region region) {
    long digest = region.hashCode();
    for (var part : comparedParts(region)) {
      for (var family : FAMILIES) {
        digest = digest * 31 + engine.digest(family, DataKeys.encode(part));
      }
    }
    return digest;
  }

  private List<KeyRange> comparedParts(Region region) {
    var range = region.range();
    var excluded = destroyable().filter(range::overlaps).orElse(null);
    if (excluded == null) {
      unaffected.add(new RegionVersion(region.id(), region.epoch().version()));
      return List.of(range);
    }
    var parts = new ArrayList<KeyRange>();
    if (range.contains(excluded.start())) {
      parts.add(new KeyRange(range.start(), excluded.start()));
    }
    if (range.contains(excluded.end())) {
      parts.add(new KeyRange(excluded.end(), range.end()));
    }
    return parts;
  }

  /// A checksum cannot leave keys out, so a Region with those keys is compared only by [#digest].
  boolean agree(long region, RegionChecksum one, RegionChecksum other) {
    boolean isComparable =
        destroyable().isEmpty()
            || unaffected.contains(new RegionVersion(region, one.epoch().version()));
    return isComparable
        ? one.equals(other)
        : one.at().equals(other.at()) && one.epoch().equals(other.epoch());
  }
}
