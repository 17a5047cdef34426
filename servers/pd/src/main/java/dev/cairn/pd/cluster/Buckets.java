package dev.cairn.pd.cluster;

import dev.cairn.base.bytes.Key;
import java.util.List;

/// The buckets (sub-ranges) of a Region, as last reported by its leader.
///
/// @param version increases with every change
/// @param keys the start key of each bucket, then the end key of the last
public record Buckets(long region, long version, List<Key> keys) {
  public Buckets {
    keys = List.copyOf(keys);
  }

  /// Whether the buckets span exactly the Region's current range.
  boolean matchesRange(RegionInfo info) {
    var range = info.region().range();
    return keys.size() >= 2
        && keys.getFirst().equals(range.start())
        && keys.getLast().equals(range.end());
  }
}
