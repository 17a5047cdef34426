package dev.cairn.pd.cluster;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Region as last reported by its leader.
///
/// @param leader null if none has been reported since PD started
/// @param term the leader's term, or 0 if unknown
/// @param pendingPeers peers that lag far enough to need a snapshot
/// @param downPeers peers that have not responded to the leader for a long time
public record RegionInfo(
    Region region,
    @Nullable Peer leader,
    long term,
    List<Peer> pendingPeers,
    List<DownPeer> downPeers,
    Traffic traffic) {

  public RegionInfo {
    pendingPeers = List.copyOf(pendingPeers);
    downPeers = List.copyOf(downPeers);
  }

  /// A Region loaded from PD metadata, before its first heartbeat.
  public static RegionInfo unreported(Region region) {
    return new RegionInfo(region, null, 0, List.of(), List.of(), Traffic.NONE);
  }

  /// The number of key ranges that none of these Regions, which are in key order, covers. It is 0
  /// if there is no Region at all.
  public static int gaps(List<RegionInfo> regions) {
    int gaps = 0;
    var covered = KeyRange.ALL.start();
    for (var info : regions) {
      var range = info.region().range();
      gaps += range.start().compareTo(covered) > 0 ? 1 : 0;
      covered = range.end();
    }
    return covered.isEmpty() ? gaps : gaps + 1;
  }

  /// A copy with `peer` as the leader.
  public RegionInfo withLeader(Peer peer) {
    return new RegionInfo(region, peer, term, pendingPeers, downPeers, traffic);
  }

  /// A peer that has not responded to the leader for `seconds`.
  public record DownPeer(Peer peer, long seconds) {}

  /// Client traffic since the previous heartbeat, and the Region's approximate size in bytes and
  /// keys.
  public record Traffic(
      long bytesWritten,
      long bytesRead,
      long keysWritten,
      long keysRead,
      long approximateSize,
      long approximateKeys) {
    /// The statistics of a Region that has not been reported yet.
    public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0);
  }

  /// Whether this comes from the Region's own heartbeat. After a split PD first infers the new
  /// Region's state, and some of its replicas may not exist yet.
  public boolean isReported() {
    return term > 0;
  }

  public long id() {
    return region.id();
  }

  /// The size in bytes used for balancing. At least 1 MiB, because even an empty Region costs its
  /// stores some work.
  public long balanceSize() {
    return Math.max(1 << 20, traffic.approximateSize());
  }

  /// Whether the peer is waiting for a snapshot.
  public boolean isPending(Peer peer) {
    return pendingPeers.stream().anyMatch(pending -> pending.id() == peer.id());
  }

  /// Whether the leader reports the peer as down.
  public boolean isDown(Peer peer) {
    return downPeers.stream().anyMatch(down -> down.peer().id() == peer.id());
  }

  public boolean isLeader(Peer peer) {
    var known = leader;
    return known != null && known.id() == peer.id();
  }

  /// Whether a joint conf change is in progress.
  public boolean inJointState() {
    return region.peers().stream()
        .anyMatch(peer ->
            peer.role() == Peer.Role.INCOMING_VOTER || peer.role() == Peer.Role.DEMOTING_VOTER);
  }

  /// All peers except learners.
  public List<Peer> voters() {
    return region.peers().stream().filter(peer -> !peer.isLearner()).toList();
  }

  public List<Peer> learners() {
    return region.peers().stream().filter(Peer::isLearner).toList();
  }
}
