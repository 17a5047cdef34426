package dev.cairn.sim.workload;

import dev.cairn.sim.runtime.SeededRandom;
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
final class ReplicaReadRouter {
  private static final double REDIRECT_PROBABILITY = 0.3;

  private final SeededRandom random;
  private final Map<Long, Region> regions = new HashMap<>();

  /// The target peer and the request, with its context rewritten for that peer.
  record Route(Peer to, Object request) {}

  ReplicaReadRouter(SeededRandom random) {
    this.random = random;
  }

  void updateRegion(Region region) {
    regions.put(region.getId(), region);
  }

  /// Routes a request that is addressed to `leader`.
  Route route(Peer leader, Object request) {
    return switch (request) {
      case GetRequest get when random.nextBoolean(REDIRECT_PROBABILITY) -> {
        var context = toRandomPeer(get.getContext());
        yield new Route(context.getPeer(), get.toBuilder().setContext(context).build());
      }
      case ScanRequest scan when random.nextBoolean(REDIRECT_PROBABILITY) -> {
        var context = toRandomPeer(scan.getContext());
        yield new Route(context.getPeer(), scan.toBuilder().setContext(context).build());
      }
      case BatchGetRequest batch when random.nextBoolean(REDIRECT_PROBABILITY) -> {
        var context = toRandomPeer(batch.getContext());
        yield new Route(context.getPeer(), batch.toBuilder().setContext(context).build());
      }
      default -> new Route(leader, request);
    };
  }

  private Context toRandomPeer(Context context) {
    var region = regions.get(context.getRegionId());
    if (region == null) {
      return context;
    }
    boolean staleRead = random.nextBoolean(0.5);
    return context.toBuilder()
        .setPeer(random.pick(region.getPeersList()))
        .setStaleRead(staleRead)
        .setReplicaRead(!staleRead)
        .build();
  }
}
