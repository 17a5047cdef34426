package dev.cairn.pd.roster;

import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.replica.MemberHealth;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Selects the target of a PD leader transfer.
final class Heirs {
  private Heirs() {}

  /// The caught-up voter with the highest priority.
  static Optional<Member> best(Membership membership, LongFunction<MemberHealth> health) {
    return able(membership, health).max(Comparator.comparingInt(Member::leaderPriority));
  }

  /// A caught-up voter with a higher priority than this member's. It must have been alive for a
  /// while, so that a flapping member does not repeatedly become leader.
  static Optional<Member> preferred(Membership membership, LongFunction<MemberHealth> health) {
    int own = membership.self().leaderPriority();
    return able(membership, health)
        .filter(one -> one.leaderPriority() > own && health.apply(one.id()).steady())
        .max(Comparator.comparingInt(Member::leaderPriority));
  }

  private static Stream<Member> able(Membership membership, LongFunction<MemberHealth> health) {
    long self = membership.self().id();
    return membership.members().stream()
        .filter(one -> one.id() != self && health.apply(one.id()).isCaughtUp());
  }
}
