package dev.cairn.pd.api.grpc;

import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import java.util.function.Consumer;

/// Supplies the leader with the members' names, URLs and format levels.
public final class MemberInfoFetcher {
  private final PeerConnections links;
  private final Membership membership;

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

  /// Passes `callback` the own record of each member that answers, this one included, with the peer
  /// URL at which it does.
  public void fetchMembers(Consumer<Member> callback) {
    links.locatedMembers().forEach(callback);
  }

  /// Whether this member has reached its own peer port.
  public boolean isSelfLocated() {
    return links.locator().isLocated(membership.self().id());
  }
}
