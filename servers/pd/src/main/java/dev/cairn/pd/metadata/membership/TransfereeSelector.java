package dev.cairn.pd.metadata.membership;

import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.MemberHealth;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Selects the target of a PD leader transfer.
final class TransfereeSelector {
  private TransfereeSelector() {}

  /// The caught-up voter with the highest priority.
  static Optional<Member> highestPriority(
      Membership membership, LongFunction<MemberHealth> health) {
    return candidates(membership, health).max(Comparator.comparingInt(Member::leaderPriority));
  }

  /// A caught-up voter with a higher priority than this member's, or with the same one and the
  /// advantage of being in the leader zone. It must have been alive for a while, so that a flapping
  /// member does not repeatedly become leader.
  static Optional<Member> preferredToSelf(
      Membership membership, LongFunction<MemberHealth> health, Set<Long> inLeaderZone) {
    var order =
        Comparator.comparingInt(Member::leaderPriority)
            .thenComparing(member -> inLeaderZone.contains(member.id()));
    var self = membership.self();
    return candidates(membership, health)
        .filter(member -> order.compare(member, self) > 0 && health.apply(member.id()).stable())
        .max(order);
  }

  private static Stream<Member> candidates(
      Membership membership, LongFunction<MemberHealth> health) {
    long self = membership.self().id();
    return membership.voters().stream()
        .filter(member -> member.id() != self && health.apply(member.id()).isCaughtUp());
  }
}
