package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// A cached Region and its leader.
///
/// @param range in stored keys
/// @param leader has store id 0 if the leader is unknown
record RegionLocation(Region region, KeyRange range, Peer leader) {
  static RegionLocation of(Region region, Peer leader) {
    return new RegionLocation(
        region, new KeyRange(key(region.getStartKey()), key(region.getEndKey())), leader);
  }

  private static Key key(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }

  boolean hasLeader() {
    return leader.getStoreId() != 0;
  }

  RegionLocation withLeader(Peer other) {
    return new RegionLocation(region, range, other);
  }

  /// The request context for `peer`.
  Context.Builder context(Peer peer) {
    return Context.newBuilder()
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setPeer(peer);
  }
}
