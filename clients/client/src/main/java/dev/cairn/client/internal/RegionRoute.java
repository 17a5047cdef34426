package dev.cairn.client.internal;

import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// A Region, its leader, the address of the leader's store, and the context for requests to it.
public record RegionRoute(Region region, Peer leader, String address, Context context) {
  static RegionRoute of(Region region, Peer leader, String address) {
    var context =
        Context.newBuilder()
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(leader)
            .build();
    return new RegionRoute(region, leader, address, context);
  }
}
