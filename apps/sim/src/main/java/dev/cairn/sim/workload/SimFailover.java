package dev.cairn.sim.workload;

import dev.cairn.client.routing.Hedging;
import dev.cairn.client.routing.LeaderSearch;
import dev.cairn.sim.node.SimulatedCluster;
import java.util.function.BooleanSupplier;

/// Waits for a response as the client's transport does: it hedges a slow replica read, and abandons
/// a request whose Region has another leader. It looks at the stores instead of probing them, and
/// does not require that the old leader is silent, so it abandons more requests than the client.
final class SimFailover {
  private static final long STEP_NANOS = 50_000_000;

  private final SimulatedCluster cluster;

  SimFailover(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Waits until a replica read is due for its second replica. Returns false if it got a response.
  boolean isHedgeDue(BooleanSupplier hasResponse) {
    return !cluster.world().fiber().await(hasResponse, Hedging.DELAY.toNanos());
  }

  /// Waits for the response to a request to `store`, for at most `timeoutNanos`.
  void await(long region, long store, BooleanSupplier hasResponse, long timeoutNanos) {
    var world = cluster.world();
    long end = world.now() + timeoutNanos;
    long wait = Math.min(timeoutNanos, LeaderSearch.SILENCE_MIN.toNanos());
    while (!world.fiber().await(hasResponse, wait)
        && world.now() < end
        && !isLedElsewhere(region, store)) {
      wait = Math.min(STEP_NANOS, end - world.now());
    }
  }

  private boolean isLedElsewhere(long region, long waitedFor) {
    return cluster.stores().stream()
        .map(node -> node.store())
        .anyMatch(store ->
            store != null && store.id() != waitedFor && store.leaderRegion(region).isPresent());
  }
}
