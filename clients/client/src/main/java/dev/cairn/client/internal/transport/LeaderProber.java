package dev.cairn.client.internal.transport;

import dev.cairn.client.routing.LeaderSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.metapb.Peer;
import kvproto.tikvpb.TikvGrpc;

/// Asks peers whether they lead their Region, for [LeaderSearch]. A probe is a read of no keys,
/// which every release serves and every reader may send. It does not depend on PD, which may have
/// failed with the store. Thread-safe; no method blocks.
final class LeaderProber {
  private static final int PROBES_MAX = 128;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final StoreTransport transport;
  private final LeaderSearch search;
  private final Set<Peer> probed = ConcurrentHashMap.newKeySet();

  /// Makes the Regions take turns if there are more than [#PROBES_MAX].
  private final AtomicInteger offset = new AtomicInteger();

  LeaderProber(StoreTransport transport, LeaderSearch search) {
    this.transport = transport;
    this.search = search;
  }

  LeaderSearch search() {
    return search;
  }

  /// Probes the Regions of waiting requests, and runs `onLeaderFound` on any thread.
  void probe(Collection<Context> requests, Runnable onLeaderFound) {
    var inTurn = new ArrayList<>(requests);
    Collections.rotate(inTurn, offset.addAndGet(PROBES_MAX / 2));
    for (var request : inTurn) {
      if (probed.size() >= PROBES_MAX) {
        return;
      }
      for (var peer : search.peersToProbe(request)) {
        if (probed.add(peer)) {
          send(request, peer, onLeaderFound);
        }
      }
    }
  }

  private void send(Context waiting, Peer peer, Runnable onLeaderFound) {
    var context =
        Context.newBuilder()
            .setClusterId(waiting.getClusterId())
            .setApiVersion(waiting.getApiVersion())
            .setRegionId(waiting.getRegionId())
            .setRegionEpoch(waiting.getRegionEpoch())
            .setPeer(peer);
    var probe = RawBatchGetRequest.newBuilder().setContext(context).build();
    var unused =
        transport
            .send(peer.getStoreId(), TikvGrpc.getRawBatchGetMethod(), probe, TIMEOUT)
            .thenAccept(outcome -> {
              probed.remove(peer);
              var response = outcome.response();
              if (response != null && findsLeader(waiting.getRegionId(), peer, response)) {
                onLeaderFound.run();
              }
            });
  }

  private boolean findsLeader(long region, Peer peer, RawBatchGetResponse response) {
    // A pair holds the error of a request that the store refused before it checked its role.
    return response.getPairsCount() == 0
        && search.onProbeResponse(
            region, peer, response.hasRegionError() ? response.getRegionError() : null);
  }
}
