package dev.cairn.pd.grpc;

import dev.cairn.pd.format.FormatCoordinator;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import java.util.function.Consumer;

/// Polls the other members, on the leader, for their names, client URLs and format levels.
///
/// Not thread-safe.
public final class Introductions {
  /// Members with known client URLs are polled only once in this many rounds, in case they moved.
  private static final int PASSED_OVER = 10;

  private final PeerLinks links;
  private final Membership membership;
  private int times;

  public Introductions(PeerLinks links, Membership membership) {
    this.links = links;
    this.membership = membership;
  }

  /// Fetches the other members' format levels and reports them to `formats`.
  public void askFormats(FormatCoordinator formats) {
    long self = membership.self().id();
    for (var member : membership.everybody()) {
      if (member.id() != self) {
        links.askFormat(member, report -> formats.onMemberReport(member.id(), report));
      }
    }
  }

  /// Runs one polling round; call periodically. `told` receives each responding member's own record
  /// and must not block.
  public void ask(Consumer<Member> told) {
    long self = membership.self().id();
    boolean all = times % PASSED_OVER == 0;
    times++;
    for (var member : membership.everybody()) {
      if (member.id() != self && (all || member.clientUrls().isEmpty())) {
        links.ask(
            member,
            known -> known.stream().limit(1).filter(one -> one.id() == member.id()).forEach(told));
      }
    }
  }
}
