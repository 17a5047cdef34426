package dev.cairn.client.routing;

import java.time.Duration;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Decides what becomes of a request that waits for a silent store. The Region's other peers are
/// asked whether they lead, and the request is abandoned once another store can serve it.
/// Abandoning a request is the same as a timeout. Thread-safe.
public final class LeaderSearch {
  /// A request that was sent to a leader waits for at least this long, because abandoning it makes
  /// its outcome unknown. A store that paused during a planned leader transfer will still answer,
  /// and no election replaces a silent leader sooner.
  public static final Duration SILENCE_MIN = Duration.ofSeconds(1);

  private final RegionCache cache;
  private final PeerChooser chooser;

  LeaderSearch(RegionCache cache, PeerChooser chooser) {
    this.cache = cache;
    this.chooser = chooser;
  }

  /// Whether to stop waiting for a request whose store has been silent for `silence`.
  public boolean shouldAbandon(Context request, boolean isSent, Duration silence) {
    var location = cache.findById(request.getRegionId());
    if (location == null) {
      return false;
    }
    long store = request.getPeer().getStoreId();
    if (Hedging.isReplicaRead(request) || (!isSent && !location.hasLeader())) {
      return !chooser.responsiveOthers(location, store).isEmpty();
    }
    return isLedElsewhere(location, store) && (!isSent || silence.compareTo(SILENCE_MIN) >= 0);
  }

  /// The peers to ask for a request that keeps waiting.
  public List<Peer> peersToProbe(Context request) {
    var location = cache.findById(request.getRegionId());
    long store = request.getPeer().getStoreId();
    return location == null || isLedElsewhere(location, store)
        ? List.of()
        : chooser.responsiveOthers(location, store);
  }

  private static boolean isLedElsewhere(RegionLocation location, long store) {
    return location.hasLeader() && location.leader().getStoreId() != store;
  }

  /// Handles the response to a read that only a leader serves; `error` is its Region error, or
  /// null. Returns whether the cache has a new leader.
  public boolean onProbeResponse(long region, Peer probed, @Nullable Error error) {
    var location = cache.findById(region);
    var leader = location == null ? null : leaderAccordingTo(probed, error, location);
    if (location == null || leader == null || leader.equals(location.leader())) {
      return false;
    }
    cache.updateLeader(location, leader);
    return true;
  }

  /// A follower may name a former leader, so its word counts only for a peer that is not probed.
  private static @Nullable Peer leaderAccordingTo(
      Peer probed, @Nullable Error error, RegionLocation location) {
    if (error == null || error.hasEpochNotMatch()) {
      return probed;
    }
    var named = error.getNotLeader().getLeader();
    boolean isKnown =
        location.region().getPeersList().stream()
            .anyMatch(peer -> peer.getStoreId() == named.getStoreId());
    return named.getStoreId() == 0 || isKnown ? null : named;
  }
}
