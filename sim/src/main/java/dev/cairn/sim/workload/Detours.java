package dev.cairn.sim.workload;

import dev.cairn.sim.runtime.Chance;
import java.util.HashMap;
import java.util.Map;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;

/// Redirects some of a client's reads from the leader to a random peer, as follower reads or stale
/// reads. Used by one client process.
final class Detours {
  private static final double SHARE = 0.3;

  private final Chance chance;
  private final Map<Long, Region> regions = new HashMap<>();

  /// The target peer and the request, with its context rewritten for that peer.
  record Way(Peer to, Object request) {}

  Detours(Chance chance) {
    this.chance = chance;
  }

  void learn(Region region) {
    regions.put(region.getId(), region);
  }

  /// Routes a request that is addressed to `leader`.
  Way choose(Peer leader, Object request) {
    return switch (request) {
      case GetRequest get when chance.is(SHARE) -> {
        var context = elsewhere(get.getContext());
        yield new Way(context.getPeer(), get.toBuilder().setContext(context).build());
      }
      case ScanRequest scan when chance.is(SHARE) -> {
        var context = elsewhere(scan.getContext());
        yield new Way(context.getPeer(), scan.toBuilder().setContext(context).build());
      }
      case BatchGetRequest batch when chance.is(SHARE) -> {
        var context = elsewhere(batch.getContext());
        yield new Way(context.getPeer(), batch.toBuilder().setContext(context).build());
      }
      default -> new Way(leader, request);
    };
  }

  private Context elsewhere(Context context) {
    var region = regions.get(context.getRegionId());
    if (region == null) {
      return context;
    }
    boolean alone = chance.is(0.5);
    return context.toBuilder()
        .setPeer(chance.pick(region.getPeersList()))
        .setStaleRead(alone)
        .setReplicaRead(!alone)
        .build();
  }
}
