package dev.cairn.pd.schedule.driver;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.rule.PlacementRule.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Plans the steps that leave a Region with exactly the given peers. A new voter catches up before
/// it takes over the vote of an old one, so the Region never has fewer voters than at the start or
/// at the end.
///
/// @param roles the role of each peer, by store
record RegionMovePlanner(RegionInfo region, SortedMap<Long, Role> roles, IdAllocator ids) {
  /// Empty if nothing has to change. Throws [IllegalArgumentException] if the roles are impossible.
  List<OperatorStep> steps() {
    long leader = chooseLeader();
    var leaving = new ArrayDeque<>(leavingVoters());
    var steps = new ArrayList<OperatorStep>();
    roles.forEach((store, role) -> {
      var existing = region.region().peerOn(store);
      if (existing != null && !existing.isLearner()) {
        requireVote(store, role);
        return;
      }
      long id = existing == null ? ids.next() : existing.id();
      if (existing == null) {
        steps.add(new OperatorStep.AddLearner(id, store));
      }
      if (role.votes()) {
        steps.addAll(
            leaving.isEmpty()
                ? List.of(new OperatorStep.PromoteLearner(id, store))
                : replace(leaving.remove(), id, store));
      }
    });
    leaving.forEach(voter -> steps.add(removal(voter)));
    region.learners().stream()
        .filter(learner -> !roles.containsKey(learner.store()))
        .forEach(learner -> steps.add(removal(learner)));
    if (!isLedBy(leader)) {
      steps.add(new OperatorStep.TransferLeader(leader));
    }
    return steps;
  }

  /// The store that is named as leader, or else a voter, preferably the current leader.
  private long chooseLeader() {
    var named = storesOf(Role.LEADER);
    checkArgument(named.size() <= 1, "only one peer can be the leader");
    var candidates = named.isEmpty() ? storesOf(Role.VOTER) : named;
    checkArgument(!candidates.isEmpty(), "at least one peer must be a voter or the leader");
    return candidates.stream().filter(this::isLedBy).findFirst().orElse(candidates.getFirst());
  }

  private List<Long> storesOf(Role role) {
    return roles.entrySet().stream()
        .filter(entry -> entry.getValue() == role)
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isLedBy(long store) {
    var leader = region.leader();
    return leader != null && leader.store() == store;
  }

  /// The leader comes last, so that its leadership moves to a peer that stays.
  private List<Peer> leavingVoters() {
    return region.voters().stream()
        .filter(voter -> !roles.containsKey(voter.store()))
        .sorted(Comparator.comparing(region::isLeader))
        .toList();
  }

  private static void requireVote(long store, Role role) {
    if (!role.votes()) {
      throw new IllegalArgumentException(
          "turning the voter on store %d into a learner is not supported; remove it, then add a learner"
              .formatted(store));
    }
  }

  private List<OperatorStep> replace(Peer old, long learnerId, long store) {
    return List.of(OperatorStep.takeOverVote(region, old, learnerId, store), removal(old));
  }

  private static OperatorStep removal(Peer peer) {
    return new OperatorStep.RemovePeer(peer.id(), peer.store());
  }
}
