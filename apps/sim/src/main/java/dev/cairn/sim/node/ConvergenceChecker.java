package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayList;
import java.util.List;

/// Checks that a healed cluster has converged: every store serves, every Region has a leader and
/// the configured number of voters at the same applied index, and no stale peer remains.
final class ConvergenceChecker {
  private final SimulatedCluster cluster;

  ConvergenceChecker(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Describes the first unmet condition; empty if the cluster has converged.
  String findProblem() {
    var services = cluster.pd().leaderServices();
    if (services == null) {
      return "PD has no leader";
    }
    int voters = services.membership().voters().size();
    if (voters != cluster.pd().members().size()) {
      return "PD has %d voters and the learners %s"
          .formatted(voters, services.membership().learners());
    }
    for (var node : cluster.stores()) {
      if (node.store() == null) {
        return node.machine().name() + " is not serving";
      }
    }
    var regions = services.driver().scan(KeyRange.ALL, 0);
    if (!RangeCoverage.regionsCoverKeySpace(regions)) {
      return "PD's Regions do not cover the key space: " + regions;
    }
    int maxReplicas = services.driver().maxReplicas();
    for (var info : regions) {
      var problem = findProblem(info, maxReplicas);
      if (!problem.isEmpty()) {
        return "Region %d: %s (PD's operator: %s)"
            .formatted(info.id(), problem, services.driver().operator(info.id()));
      }
    }
    return findStalePeer(services);
  }

  /// PD's view of the cluster, one line per store, Region and operator.
  List<String> describePdState() {
    var lines = new ArrayList<String>();
    var services = cluster.pd().leaderServices();
    if (services != null) {
      lines.add("max-replicas is " + services.driver().maxReplicas() + " in PD");
      for (var store : services.driver().stores()) {
        lines.add(
            "store %d at %s is %s"
                .formatted(store.id(), store.meta().address(), store.condition()));
      }
      for (var info : services.driver().scan(KeyRange.ALL, 0)) {
        lines.add(info.toString());
        lines.add("    " + services.driver().operator(info.id()));
      }
    }
    return lines;
  }

  private String findProblem(RegionInfo info, int maxReplicas) {
    if (info.leader() == null) {
      return "PD knows no leader";
    }
    if (info.voters().size() != maxReplicas || !info.learners().isEmpty()) {
      return "its peers are " + info.region().peers() + ", expected " + maxReplicas + " voters";
    }
    if (!info.pendingPeers().isEmpty() || !info.downPeers().isEmpty()) {
      return "pending " + info.pendingPeers() + ", down " + info.downPeers();
    }
    long applied = 0;
    for (Peer peer : info.region().peers()) {
      var node = cluster.nodeOf(peer.store());
      var store = node == null ? null : node.store();
      if (node == null || store == null || store.id() != peer.store()) {
        return peer + " is on a store that is down or lost";
      }
      var state = LocalStateStorage.peer(node.memory(), info.id());
      if (state.isEmpty() || state.get().phase() != LocalPeerState.Phase.NORMAL) {
        return peer + " has no data; its state is " + state;
      }
      if (!state.get().region().equals(info.region())) {
        return peer + " disagrees with PD about the Region: " + state.get().region();
      }
      long peerApplied = LocalStateStorage.applied(node.memory(), info.id()).index();
      if (applied != 0 && peerApplied != applied) {
        return "applied indexes differ: " + applied + " and " + peerApplied;
      }
      applied = peerApplied;
    }
    return "";
  }

  private String findStalePeer(SimPdServices services) {
    for (var node : cluster.stores()) {
      for (var state : LocalStateStorage.allPeers(node.memory())) {
        var info = services.driver().region(state.region().id());
        boolean isMember = info != null && info.region().peer(state.peerId()) != null;
        if (state.phase() != LocalPeerState.Phase.TOMBSTONE && !isMember) {
          return node.machine().name() + " still has the stale peer " + state;
        }
      }
    }
    return "";
  }
}
