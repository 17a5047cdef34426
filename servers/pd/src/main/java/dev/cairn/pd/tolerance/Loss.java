package dev.cairn.pd.tolerance;

import dev.cairn.pd.tolerance.VoterSet.Voter;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The Raft groups that the loss of one failure domain would stop, and what is wrong with them. Not
/// thread-safe.
final class Loss {
  enum Weakness {
    /// A voter elsewhere does not work, although its server is up.
    LAGGING_VOTER,
    /// Fewer than three voters are wanted.
    FEW_VOTERS_WANTED,
    /// Enough voters are wanted, but some do not exist.
    MISSING_VOTERS,
    /// Too many voters are in the domain.
    VOTERS_TOGETHER,
    /// With [#VOTERS_TOGETHER]: scheduling ignores the domain's label.
    LABEL_IGNORED
  }

  private final Failure failure;
  private final Server example;
  private final Set<Weakness> weaknesses = EnumSet.noneOf(Weakness.class);
  private final Set<Server> downServers = new TreeSet<>(Comparator.comparingLong(Server::id));
  private int groups;
  private int domainsNeeded = VoterSet.REDUNDANT;

  /// `example` is any server in the domain.
  Loss(Failure failure, Server example) {
    this.failure = failure;
    this.example = example;
  }

  /// Adds `count` equal groups that have a quorum, and would have none without the domain.
  void add(VoterSet group, int count) {
    groups += count;
    if (group.hasQuorum(this::isOutside)) {
      group.voters().stream()
          .filter(voter -> isOutside(voter) && !voter.works())
          .forEach(this::addFailedVoter);
    } else if (group.wantedVoters() < VoterSet.REDUNDANT) {
      weaknesses.add(Weakness.FEW_VOTERS_WANTED);
    } else if (!group.isRedundant()) {
      weaknesses.add(Weakness.MISSING_VOTERS);
    } else {
      addVotersTogether(group);
    }
  }

  private boolean isOutside(Voter voter) {
    return !voter.server().failsWith(example, failure);
  }

  private void addFailedVoter(Voter voter) {
    if (voter.server().state() == Server.State.DOWN) {
      downServers.add(voter.server());
    } else {
      weaknesses.add(Weakness.LAGGING_VOTER);
    }
  }

  private void addVotersTogether(VoterSet group) {
    weaknesses.add(Weakness.VOTERS_TOGETHER);
    if (!group.isSpreadBy(failure.label())) {
      weaknesses.add(Weakness.LABEL_IGNORED);
    }
    int votersPerDomainMax = (group.wantedVoters() - 1) / 2;
    domainsNeeded = Math.max(domainsNeeded, Math.ceilDiv(group.wantedVoters(), votersPerDomainMax));
  }

  /// What follows the word "store", "host" and so on in a sentence.
  String title() {
    return failure == example.kind() ? example.title() : name();
  }

  String name() {
    return failure == example.kind() ? example.nameOrId() : String.valueOf(example.domain(failure));
  }

  int groups() {
    return groups;
  }

  boolean has(Weakness weakness) {
    return weaknesses.contains(weakness);
  }

  /// The servers outside the domain with which a group would survive, if they were up.
  List<Server> downServers() {
    return List.copyOf(downServers);
  }

  /// How many domains the groups need, so that each domain has a minority of the voters.
  int domainsNeeded() {
    return domainsNeeded;
  }
}
