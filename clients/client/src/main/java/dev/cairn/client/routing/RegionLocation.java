package dev.cairn.client.routing;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// A cached Region and its leader.
///
/// @param range in stored keys
/// @param leader has store id 0 if the leader is unknown
public record RegionLocation(Region region, KeyRange range, Peer leader) {
  /// The location of `region`.
  public static RegionLocation of(Region region, Peer leader) {
    var range =
        new KeyRange(
            Key.of(region.getStartKey().toByteArray()), Key.of(region.getEndKey().toByteArray()));
    return new RegionLocation(region, range, leader);
  }

  /// Whether the leader is known.
  public boolean hasLeader() {
    return leader.getStoreId() != 0;
  }

  RegionLocation withLeader(Peer other) {
    return new RegionLocation(region, range, other);
  }
}
