package dev.cairn.pd.tolerance;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.rule.PlacementRule;
import java.util.List;
import java.util.function.Predicate;

/// The voters of one Raft group: a Region, or PD itself.
///
/// @param rules the placement rules of a Region; empty for PD
record VoterSet(List<Voter> voters, List<PlacementRule> rules) {
  /// The fewest voters that keep a majority after the loss of one, and the fewest failure domains
  /// that they need.
  static final int REDUNDANT = 3;

  /// @param works false if its server is down, or it cannot acknowledge new entries
  record Voter(Server server, Peer.Role role, boolean works) {}

  /// Whether the voters that `counts` accepts are a majority of both the old and the new voters.
  /// Those differ only in a joint state.
  boolean hasQuorum(Predicate<Voter> counts) {
    return isMajority(Peer.Role.DEMOTING_VOTER, counts)
        && isMajority(Peer.Role.INCOMING_VOTER, counts);
  }

  private boolean isMajority(Peer.Role jointRole, Predicate<Voter> counts) {
    return count(jointRole, counts) > count(jointRole, _ -> true) / 2;
  }

  /// Whether it has enough voters to lose one.
  boolean isRedundant() {
    return count(Peer.Role.DEMOTING_VOTER, _ -> true) >= REDUNDANT
        && count(Peer.Role.INCOMING_VOTER, _ -> true) >= REDUNDANT;
  }

  private int count(Peer.Role jointRole, Predicate<Voter> counts) {
    int count = 0;
    for (var voter : voters) {
      if ((voter.role == Peer.Role.VOTER || voter.role == jointRole) && counts.test(voter)) {
        count++;
      }
    }
    return count;
  }

  /// The number of voters that it is meant to have.
  int wantedVoters() {
    if (rules.isEmpty()) {
      return voters.size();
    }
    int wanted = 0;
    for (var rule : rules) {
      wanted += rule.role().votes() ? rule.count() : 0;
    }
    return wanted;
  }

  /// Whether PD's scheduling keeps the voters apart by this label.
  boolean isSpreadBy(String label) {
    for (var rule : rules) {
      if (rule.role().votes()
          && rule.location().labels().stream().noneMatch(label::equalsIgnoreCase)) {
        return false;
      }
    }
    return true;
  }
}
