package dev.cairn.operator;

import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.operator.ServerRecord.Trial;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides which servers may take the wanted [Template], so that a wrong one reaches only one. The
/// planner then decides when a running server is stopped. Pure.
///
/// - A server whose template has never worked takes every correction.
/// - Any other server waits while one that has taken the change is not ready.
/// - If so many others are down that this one cannot become ready, it only has to stay up, unless
///   it was ready before the change. So a remedy reaches a cluster whose servers all fail.
/// - A new server does not wait if a ready server of its kind is up to date, or if the cluster has
///   never had a working store.
///
/// @param members the wanted servers that have a template
/// @param common the wanted [Template#common]
record Rollout(List<Member> members, String common) {
  /// How well a server runs.
  enum Health {
    READY,
    /// It has started and stays up, but is not ready.
    LIVE,
    /// It is starting or stopping, or runs between crashes.
    UNSETTLED,
    FAILING,
    /// It has no working node, or its data is lost.
    ABSENT
  }

  /// @param common [Template#common] of its template
  /// @param isUpToDate whether its template is the wanted one

  record Member(Server server, String common, boolean isUpToDate, Trial trial, Health health) {
    boolean isProven() {
      return trial == Trial.PROVEN;
    }

    Kind kind() {
      return server.kind();
    }
  }

  /// The server that must become ready before this one takes the wanted template.
  Optional<Server> blocker(Server server) {
    var self = members(member -> member.server.equals(server)).findAny();
    boolean isExempt =
        self.map(member -> !member.isProven())
            .orElseGet(() -> isProven(server.kind()) || !hasHadWorkingStore());
    if (isExempt) {
      return Optional.empty();
    }
    boolean isCommonInDoubt =
        self.filter(member -> member.common.equals(common)).isEmpty()
            && count(member -> member.common.equals(common) && member.health == Health.READY) == 0;
    return members(other -> !other.server.equals(server) && !hasPassed(other))
        .filter(other ->
            isOnTrial(other, server.kind()) || (isCommonInDoubt && other.common.equals(common)))
        .findFirst()
        .or(() -> server.isPd() ? Optional.empty() : outdatedMemberOfUnavailablePd())
        .map(Member::server);
  }

  /// Whether the wanted template works for a server of this kind.
  boolean isProven(Kind kind) {
    return count(each -> each.kind() == kind && each.isUpToDate && each.health == Health.READY) > 0;
  }

  private boolean hasHadWorkingStore() {
    return count(member -> member.kind() == Kind.STORE && member.isProven()) > 0;
  }

  /// A proven template may still be the cause, if the server has failed since. Edge nodes do not
  /// vote, so they delay only each other.
  private static boolean isOnTrial(Member other, Kind waiting) {
    return other.kind() == waiting
        ? !other.isProven() || other.isUpToDate
        : !other.isProven() && other.kind() != Kind.EDGE;
  }

  private boolean hasPassed(Member member) {
    return switch (member.health) {
      case READY -> true;
      case LIVE ->
          member.trial != Trial.CHANGE
              && (isPdWithoutQuorum() || (!member.server.isPd() && down(Kind.STORE) >= 2));
      case UNSETTLED, FAILING -> false;
      case ABSENT -> member.isProven();
    };
  }

  /// A store cannot show that a template works while PD is down, so PD comes first.
  private Optional<Member> outdatedMemberOfUnavailablePd() {
    return isPdWithoutQuorum()
        ? members(each -> each.server.isPd() && !each.isUpToDate && each.health == Health.FAILING)
            .findFirst()
        : Optional.empty();
  }

  private boolean isPdWithoutQuorum() {
    return 2 * down(Kind.PD) >= count(member -> member.server.isPd());
  }

  private long down(Kind kind) {
    return count(each ->
        each.kind() == kind && (each.health == Health.FAILING || each.health == Health.ABSENT));
  }

  private long count(Predicate<Member> condition) {
    return members(condition).count();
  }

  private Stream<Member> members(Predicate<Member> condition) {
    return members.stream().filter(condition);
  }
}
