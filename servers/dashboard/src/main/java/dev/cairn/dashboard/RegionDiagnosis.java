package dev.cairn.dashboard;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.rule.RuleSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds a Region's problems. Only a leader reports its Region, so the last report says nothing
/// about a failure of that leader or of a majority; the stores' heartbeats do.
///
/// @param liveStores the ids of the stores that are not dead
/// @param awaitsReports whether it is too early to expect a report from every Region
record RegionDiagnosis(RuleSet rules, Set<Long> liveStores, boolean awaitsReports) {
  boolean has(RegionInfo info, RegionProblem problem) {
    return switch (problem) {
      case UNDER_REPLICATED -> isUnderReplicated(info);
      case LEADERLESS -> liveLeader(info) == null && !isUnreported(info);
      case PENDING -> info.pendingPeers().stream().anyMatch(peer -> !isDown(info, peer));
      case UNREPORTED -> isUnreported(info);
    };
  }

  /// The reported leader, unless its store is dead or it has lost its majority.
  @Nullable Peer liveLeader(RegionInfo info) {
    var leader = info.leader();
    return leader != null && !isDead(leader.store()) && hasQuorum(info) ? leader : null;
  }

  boolean hasQuorum(RegionInfo info) {
    return info.region().hasQuorumWithout(this::isDead);
  }

  boolean isDown(RegionInfo info, Peer peer) {
    return isDead(peer.store()) || (!info.downPeers().isEmpty() && info.isDown(peer));
  }

  private boolean isDead(long store) {
    return !liveStores.contains(store);
  }

  private boolean isUnreported(RegionInfo info) {
    return awaitsReports && info.leader() == null && hasQuorum(info);
  }

  /// Uses the rules at the start key; a Region that spans a rule boundary is about to be split.
  private boolean isUnderReplicated(RegionInfo info) {
    int missingPeers = 0;
    int missingVoters = 0;
    for (var rule : rules.rulesAt(info.region().range().start())) {
      missingPeers += rule.count();
      missingVoters += rule.role().votes() ? rule.count() : 0;
    }
    for (var peer : info.region().peers()) {
      if (isDown(info, peer)) {
        return true;
      }
      missingPeers--;
      missingVoters -= peer.isLearner() ? 0 : 1;
    }
    return missingPeers > 0 || missingVoters > 0;
  }
}
