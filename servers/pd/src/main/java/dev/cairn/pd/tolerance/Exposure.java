package dev.cairn.pd.tolerance;

import dev.cairn.pd.tolerance.VoterSet.Voter;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Adds up what the loss of each failure domain would do to some Raft groups: to all Regions, or to
/// PD. Not thread-safe.
final class Exposure {
  private final List<Failure> failures;
  private final Map<Failure, Map<String, Loss>> losses = new EnumMap<>(Failure.class);
  private final Set<Server> awaited = new TreeSet<>(Comparator.comparingLong(Server::id));
  private final Set<Server> withoutZone = new TreeSet<>(Comparator.comparingLong(Server::id));
  private int groups;
  private int stopped;
  private boolean wantsRedundancy;

  /// `serverKind` is that of the groups' servers.
  Exposure(Failure serverKind) {
    this.failures = List.of(serverKind, Failure.HOST, Failure.ZONE);
  }

  /// Adds `count` groups that have these voters.
  void add(VoterSet group, int count) {
    groups += count;
    wantsRedundancy = wantsRedundancy || group.wantedVoters() >= VoterSet.REDUNDANT;
    if (!group.hasQuorum(Voter::works)) {
      stopped += count;
      return;
    }
    for (var voter : group.voters()) {
      if (voter.server().state() == Server.State.AWAITED) {
        awaited.add(voter.server());
      }
      if (voter.works() && voter.server().place().zone() == null) {
        withoutZone.add(voter.server());
      }
    }
    failures.forEach(failure -> addLosses(group, count, failure));
  }

  private void addLosses(VoterSet group, int count, Failure failure) {
    var voters = group.voters();
    for (int i = 0; i < voters.size(); i++) {
      var lost = voters.get(i).server();
      if (!sharesDomain(voters.subList(0, i), lost, failure)
          && !group.hasQuorum(voter -> voter.works() && !voter.server().failsWith(lost, failure))) {
        losses
            .computeIfAbsent(failure, _ -> new HashMap<>())
            .computeIfAbsent(String.valueOf(lost.domain(failure)), _ -> new Loss(failure, lost))
            .add(group, count);
      }
    }
  }

  private static boolean sharesDomain(List<Voter> voters, Server server, Failure failure) {
    for (var voter : voters) {
      if (voter.server().failsWith(server, failure)) {
        return true;
      }
    }
    return false;
  }

  /// The losses that would stop a group, by the key of their domain.
  Map<String, Loss> losses(Failure failure) {
    return losses.getOrDefault(failure, Map.of());
  }

  int groups() {
    return groups;
  }

  /// The number of groups that have no quorum even without a further loss.
  int stopped() {
    return stopped;
  }

  /// Whether any group is meant to have at least three voters.
  boolean wantsRedundancy() {
    return wantsRedundancy;
  }

  /// The servers with voters that were assumed to be up.
  List<Server> awaited() {
    return List.copyOf(awaited);
  }

  /// The servers with working voters whose zone is unknown.
  List<Server> withoutZone() {
    return List.copyOf(withoutZone);
  }
}
