package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.RegionRoute;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// A Region, its leader, the address of the leader's store, and the context for requests to it.
///
/// @deprecated Kept for programs written against earlier releases. Forwards to [RegionRoute].
@Deprecated
public record Location(Region region, Peer leader, String address, Context context) {
  static Location of(RegionRoute route) {
    return new Location(route.region(), route.leader(), route.address(), route.context());
  }

  RegionRoute toRoute() {
    return new RegionRoute(region, leader, address, context);
  }

  /// Whether the Region contains `key`.
  public boolean holds(ByteString key) {
    return toRoute().contains(key);
  }
}
