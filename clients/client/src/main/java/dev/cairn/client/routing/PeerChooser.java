package dev.cairn.client.routing;

import dev.cairn.base.env.RandomSource;
import java.util.List;
import java.util.function.Predicate;
import kvproto.metapb.Peer;

/// Chooses among the peers of a Region when a request need not, or cannot, go to a known leader.
/// Thread-safe.
final class PeerChooser {
  private final StoreAvailability stores;
  private final RandomSource random;

  PeerChooser(StoreAvailability stores, RandomSource random) {
    this.stores = stores;
    this.random = random;
  }

  /// A random peer, if possible a responsive one that is not on `avoidedStore`.
  Peer any(RegionLocation location, long avoidedStore) {
    return pick(candidates(location, avoidedStore));
  }

  /// Like [#any], but one of the nearest.
  Peer nearest(RegionLocation location, long avoidedStore, boolean prefersFollower) {
    var peers = candidates(location, avoidedStore);
    int least = peers.stream().mapToInt(this::distance).min().orElse(0);
    var nearest = prefer(peers, peer -> distance(peer) == least);
    long leader = prefersFollower ? location.leader().getStoreId() : 0;
    return pick(prefer(nearest, peer -> peer.getStoreId() != leader));
  }

  /// The peers on other stores that are expected to answer.
  List<Peer> responsiveOthers(RegionLocation location, long store) {
    return location.region().getPeersList().stream()
        .filter(peer -> peer.getStoreId() != store && isResponsive(peer))
        .toList();
  }

  private List<Peer> candidates(RegionLocation location, long avoidedStore) {
    var available =
        prefer(location.region().getPeersList(), peer -> stores.isAvailable(peer.getStoreId()));
    return prefer(prefer(available, this::isResponsive), peer -> peer.getStoreId() != avoidedStore);
  }

  private boolean isResponsive(Peer peer) {
    return stores.isAvailable(peer.getStoreId()) && !stores.isUnresponsive(peer.getStoreId());
  }

  private int distance(Peer peer) {
    return stores.distance(peer.getStoreId());
  }

  /// The peers that match, or all if none does.
  private static List<Peer> prefer(List<Peer> peers, Predicate<Peer> condition) {
    var matching = peers.stream().filter(condition).toList();
    return matching.isEmpty() ? peers : matching;
  }

  private Peer pick(List<Peer> peers) {
    return peers.get(random.nextInt(peers.size()));
  }
}
