package dev.cairn.pd.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.replica.MemberHealth;
import dev.cairn.raft.membership.Configuration;
import dev.cairn.raft.quorum.PeerSet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RosterTest {
  private static final List<String> NEW = List.of("http://d:2380");
  private static final MemberHealth LAGS = new MemberHealth(true, true, 1_000_000);
  private static final MemberHealth JUST_BACK = new MemberHealth(true, false, 0);
  private static final MemberHealth WELL = new MemberHealth(true, true, 0);

  private final HandCouncil three = HandCouncil.of(member(1, "a"), member(2, "b"), member(3, "c"));
  private final Roster roster = three.roster();

  private static Member member(long id, String name) {
    return new Member(id, name, List.of("http://" + name + ":2380"));
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }

  @Test
  void whoJoinsLearnsFirstAndVotesOnceItHasCaughtUp() {
    var enrolment = roster.join("d", NEW);
    assertThat(names(enrolment.members())).containsExactly("a", "b", "c");
    assertThat(enrolment.learners()).extracting(Member::id).containsExactly(enrolment.self());
    three.says(enrolment.self(), LAGS);
    roster.tick();
    assertThat(three.configuration())
        .isEqualTo(Configuration.of(PeerSet.of(1, 2, 3), PeerSet.of(enrolment.self())));
    assertThatThrownBy(() -> roster.promote(enrolment.self()))
        .hasMessageContaining("not caught up");

    three.says(enrolment.self(), WELL);
    roster.tick();
    assertThat(three.configuration()).isEqualTo(Configuration.ofVoters(1, 2, 3, enrolment.self()));
    assertThat(names(three.membership().members())).containsExactly("a", "b", "c", "d");
    assertThat(three.membership().learners()).isEmpty();
  }

  @Test
  void whoAsksAgainBeginsAnewAndWhatItWasIsGone() {
    var first = roster.join("d", NEW);
    var second = roster.join("d", NEW);
    assertThat(second.self()).isNotEqualTo(first.self());
    assertThat(second.learners()).extracting(Member::id).containsExactly(second.self());
    assertThat(three.membership().find(first.self())).isNotNull();
    assertThat(three.configuration().contains(first.self())).isFalse();
  }

  @Test
  void aNameOrAddressThatIsTakenIsRefused() {
    assertThatThrownBy(() -> roster.join("b", NEW))
        .hasMessageContaining("PD 'b' at http://b:2380 is already a member")
        .hasMessageContaining("cairn ctl member delete id 2");
    assertThatThrownBy(() -> roster.join("d", List.of("http://b:2380")))
        .hasMessageContaining("PD 'b' at http://b:2380 is already a member");
    assertThatThrownBy(() -> roster.join("d", List.of())).hasMessageContaining("--peer-urls");
    roster.join("d", NEW);
    assertThatThrownBy(() -> roster.join("e", NEW))
        .hasMessageContaining("PD 'd' at http://d:2380 is already joining");
  }

  @Test
  void whoPerhapsLeadsNoMoreRefusesNobodyForWhatItKnows() {
    three.doubts();
    assertThatThrownBy(() -> roster.join("b", NEW))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PD_NOT_LEADING));
  }

  @Test
  void aPdWithoutAnAddressForOthersTakesNobodyIn() {
    var alone = HandCouncil.of(new Member(1, "pd", List.of()));
    assertThatThrownBy(() -> alone.roster().join("d", NEW))
        .hasMessageContaining("PD 'pd' is standalone")
        .hasMessageContaining("--peer-urls");
  }

  @Test
  void aPlaceThatWasAnnouncedIsTakenByWhoComesFromThatAddress() {
    var announced = roster.announce(NEW);
    assertThat(roster.join("d", NEW).self()).isEqualTo(announced.id());
    assertThat(names(three.membership().learners())).containsExactly("d");
  }

  @Test
  void nobodyIsRemovedWhomTheOthersNeed() {
    three.says(3, MemberHealth.SILENT);
    assertThatThrownBy(() -> roster.remove(2))
        .hasMessage(
            "removing PD 'b' would lose the quorum:"
                + " of the 2 remaining voters, 2 must be alive, but 'a' is the only one");
    assertThat(three.configuration()).isEqualTo(Configuration.ofVoters(1, 2, 3));

    roster.remove(3);
    assertThat(three.configuration()).isEqualTo(Configuration.ofVoters(1, 2));
    roster.remove(2);
    assertThatThrownBy(() -> roster.remove(1)).hasMessageContaining("the only voter");
    assertThatThrownBy(() -> roster.remove(2)).hasMessage("not found, pd: 2");
  }

  @Test
  void aHealthyMemberWithAHigherPriorityLeads() {
    roster.prefer("b", 1);
    roster.prefer("c", 2);
    three.says(2, JUST_BACK);
    three.says(3, LAGS);
    roster.tick();
    assertThat(three.heir()).isZero();
    three.says(2, WELL);
    roster.tick();
    assertThat(three.heir()).isEqualTo(2);
  }

  @Test
  void theLeaderStaysWhenNobodyIsPreferredToIt() {
    roster.prefer("a", 1);
    roster.prefer("b", 1);
    roster.tick();
    assertThat(three.heir()).isZero();
  }

  @Test
  void itHandsOverOnRequestToWhoCanGoOn() {
    roster.prefer("b", -1);
    roster.resign();
    assertThat(three.heir()).isEqualTo(3);
    roster.transferTo(roster.find("b"));
    assertThat(three.heir()).isEqualTo(2);
    three.says(2, LAGS);
    three.says(3, MemberHealth.SILENT);
    assertThatThrownBy(() -> roster.transferTo(roster.find("b")))
        .hasMessageContaining("'b' cannot become leader");
    assertThatThrownBy(roster::resign).hasMessageContaining("no other PD");
  }

  @Test
  void whatAMemberSaysOfItselfBringsNobodyBack() {
    var moved = member(2, "b").withClientUrls(List.of("http://b:2379"));
    roster.introduce(moved);
    assertThat(roster.find("b").clientUrls()).containsExactly("http://b:2379");
    roster.remove(2);
    roster.introduce(moved);
    assertThat(names(three.membership().everybody())).containsExactly("a", "c");
  }
}
