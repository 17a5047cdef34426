package dev.cairn.pd.grpc;

import dev.cairn.pd.format.FormatCoordinator;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import java.util.function.Consumer;

/// Polls the other members, on the leader, for their names, client URLs and format levels.
///
/// Not thread-safe.
public final class MemberInfoFetcher {
  /// Members with known client URLs are polled only once in this many rounds, in case they moved.
  private static final int REFRESH_ROUNDS = 10;

  private final PeerConnections links;
  private final Membership membership;
  private int round;

  public MemberInfoFetcher(PeerConnections links, Membership membership) {
    this.links = links;
    this.membership = membership;
  }

  /// Fetches the other members' format levels and reports them to `formats`.
  public void fetchFormats(FormatCoordinator formats) {
    long self = membership.self().id();
    for (var member : membership.allMembers()) {
      if (member.id() != self) {
        links.fetchFormat(member, report -> formats.onMemberReport(member.id(), report));
      }
    }
  }

  /// Runs one polling round; call periodically. `callback` receives each responding member's own
  /// record and must not block.
  public void fetchMembers(Consumer<Member> callback) {
    long self = membership.self().id();
    boolean refreshAll = round % REFRESH_ROUNDS == 0;
    round++;
    for (var member : membership.allMembers()) {
      if (member.id() != self && (refreshAll || member.clientUrls().isEmpty())) {
        links.fetchMembers(
            member,
            reported ->
                reported.stream()
                    .limit(1)
                    .filter(first -> first.id() == member.id())
                    .forEach(callback));
      }
    }
  }
}
