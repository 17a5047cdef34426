package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import java.util.ArrayList;

/// Corrects a Region's last report for the stores that have become unreachable since. Used under
/// the lock of [PlacementDriver].
record RegionLiveness(RaftCluster cluster) {
  private boolean hasQuorum(RegionInfo info) {
    return info.region().hasQuorumWithout(cluster.stores()::isUnreachable);
  }

  /// The Region as reported or, if it has since lost its quorum, with no leader and with the peers
  /// on unreachable stores marked down.
  RegionInfo withCurrentLiveness(RegionInfo info) {
    if (hasQuorum(info)) {
      return info;
    }
    var down = new ArrayList<RegionInfo.DownPeer>();
    for (var peer : info.region().peers()) {
      if (cluster.stores().isUnreachable(peer.store())) {
        var store = cluster.stores().get(peer.store());
        long seconds = store == null ? 0 : store.millisSinceHeartbeat() / 1000;
        down.add(new RegionInfo.DownPeer(peer, seconds));
      }
    }
    return new RegionInfo(
        info.region(), null, info.term(), info.pendingPeers(), down, info.traffic());
  }

  /// Like [#withCurrentLiveness], but clients need a peer to contact. If no leader is known, names
  /// a reachable voter, which responds with the actual leader or the reason there is none.
  RegionInfo withRoutingLeader(RegionInfo info) {
    var current = withCurrentLiveness(info);
    return current.leader() != null
        ? current
        : current.voters().stream()
            .filter(peer -> !cluster.stores().isUnreachable(peer.store()))
            .findFirst()
            .map(current::withLeader)
            .orElse(info);
  }
}
