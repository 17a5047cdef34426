package dev.cairn.store.pd;

import dev.cairn.base.bytes.Key;
import java.util.List;

/// A Region's buckets: sub-ranges of similar size that clients can process in parallel. The Region
/// is not split.
///
/// @param version increases with every change, also across leaders
/// @param keys the bucket bounds, from the Region's start key to its end key
public record RegionBuckets(long region, long version, List<Key> keys) {
  public RegionBuckets {
    keys = List.copyOf(keys);
  }
}
