package dev.cairn.pd.metadata.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.raft.MemberHealth;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MembershipServiceTest {
  private static final List<String> NEW = List.of("http://d:2380");
  private static final MemberHealth LAGS = new MemberHealth(true, true, 1_000_000);
  private static final MemberHealth JUST_BACK = new MemberHealth(true, false, 0);
  private static final MemberHealth WELL = new MemberHealth(true, true, 0);

  private final FakeMembershipAdmin three =
      FakeMembershipAdmin.of(member(1, "a"), member(2, "b"), member(3, "c"));
  private final MembershipService service = three.membershipService();

  private static Member member(long id, String name) {
    return new Member(id, name, List.of("http://" + name + ":2380"));
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }

  @Test
  void joiningMemberIsALearnerUntilCaughtUp() {
    var joinState = service.join("d", NEW);
    assertThat(names(joinState.members())).containsExactly("a", "b", "c");
    assertThat(joinState.learners()).extracting(Member::id).containsExactly(joinState.self());
    three.setHealth(joinState.self(), LAGS);
    service.tick(Set.of());
    assertThat(three.configuration())
        .isEqualTo(ConfState.of(PeerSet.of(1, 2, 3), PeerSet.of(joinState.self())));
    assertThatThrownBy(() -> service.promote(joinState.self()))
        .hasMessageContaining("not caught up");

    three.setHealth(joinState.self(), WELL);
    service.tick(Set.of());
    assertThat(three.configuration()).isEqualTo(ConfState.ofVoters(1, 2, 3, joinState.self()));
    assertThat(names(three.membership().voters())).containsExactly("a", "b", "c", "d");
    assertThat(three.membership().learners()).isEmpty();
  }

  @Test
  void memberJoinsWithAnHttpsPeerUrl() {
    service.join("d", List.of("https://d:2380"));
    assertThat(service.find("d").peerUrls()).containsExactly("https://d:2380");
  }

  @Test
  void peerUrlCanBeUpdatedToHttps() {
    service.updatePeerUrls(1, List.of("https://a:2380"));
    assertThat(service.find("a").peerUrls()).containsExactly("https://a:2380");
  }

  /// Stored URLs keep their `http` scheme when TLS is enabled on an existing cluster.
  @Test
  void anAddressIsTakenWhateverItsScheme() {
    var addressOfB = List.of("https://b:2380");
    assertThatThrownBy(() -> service.join("d", addressOfB))
        .hasMessageContaining("PD 'b' at http://b:2380 is already a member");
    assertThatThrownBy(() -> service.updatePeerUrls(1, addressOfB))
        .hasMessageContaining("already uses this peer URL");
    assertThat(service.isPeerUrlTaken(1, addressOfB)).isTrue();
  }

  @Test
  void malformedPeerUrlIsRejected() {
    for (var url : List.of("ftp://d:2380", "d:2380", "//d:2380", "https://d", "https://d 1:2380")) {
      assertThatThrownBy(() -> service.join("d", List.of(url)))
          .hasMessageContaining("a member needs a peer URL of the form");
    }
  }

  @Test
  void repeatedJoinReplacesTheLearner() {
    var first = service.join("d", NEW);
    var second = service.join("d", NEW);
    assertThat(second.self()).isNotEqualTo(first.self());
    assertThat(second.learners()).extracting(Member::id).containsExactly(second.self());
    assertThat(three.membership().find(first.self())).isNotNull();
    assertThat(three.configuration().contains(first.self())).isFalse();
  }

  @Test
  void aNameOrAddressThatIsTakenIsRefused() {
    assertThatThrownBy(() -> service.join("b", NEW))
        .hasMessageContaining("PD 'b' at http://b:2380 is already a member")
        .hasMessageContaining("cairn ctl member delete id 2");
    assertThatThrownBy(() -> service.join("d", List.of("http://b:2380")))
        .hasMessageContaining("PD 'b' at http://b:2380 is already a member");
    assertThatThrownBy(() -> service.join("d", List.of())).hasMessageContaining("--peer-urls");
    service.join("d", NEW);
    assertThatThrownBy(() -> service.join("e", NEW))
        .hasMessageContaining("PD 'd' at http://d:2380 is already joining");
  }

  @Test
  void leaderWithoutALeaseReportsNotLeaderInsteadOfRejecting() {
    three.expireLease();
    assertThatThrownBy(() -> service.join("b", NEW))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PD_NOT_LEADING));
  }

  @Test
  void standalonePdWithoutAPeerUrlRejectsJoins() {
    var alone = FakeMembershipAdmin.of(new Member(1, "pd", List.of()));
    assertThatThrownBy(() -> alone.membershipService().join("d", NEW))
        .hasMessageContaining("PD 'pd' is standalone")
        .hasMessageContaining("--peer-urls");
  }

  @Test
  void addedLearnerIsClaimedByAJoinFromItsPeerUrl() {
    var announced = service.addLearner(NEW);
    assertThat(service.join("d", NEW).self()).isEqualTo(announced.id());
    assertThat(names(three.membership().learners())).containsExactly("d");
  }

  @Test
  void removalThatWouldLoseTheQuorumIsRejected() {
    three.setHealth(3, MemberHealth.UNKNOWN);
    assertThatThrownBy(() -> service.remove(2))
        .hasMessage(
            "removing PD 'b' would lose the quorum:"
                + " of the 2 remaining voters, 2 must be alive, but 'a' is the only one");
    assertThat(three.configuration()).isEqualTo(ConfState.ofVoters(1, 2, 3));

    service.remove(3);
    assertThat(three.configuration()).isEqualTo(ConfState.ofVoters(1, 2));
    service.remove(2);
    assertThatThrownBy(() -> service.remove(1)).hasMessageContaining("the only voter");
    assertThatThrownBy(() -> service.remove(2)).hasMessage("not found, pd: 2");
  }

  @Test
  void aHealthyMemberWithAHigherPriorityLeads() {
    service.setLeaderPriority("b", 1);
    service.setLeaderPriority("c", 2);
    three.setHealth(2, JUST_BACK);
    three.setHealth(3, LAGS);
    service.tick(Set.of());
    assertThat(three.transferee()).isZero();
    three.setHealth(2, WELL);
    service.tick(Set.of());
    assertThat(three.transferee()).isEqualTo(2);
  }

  @Test
  void leaderStaysWhenNoMemberHasAHigherPriority() {
    service.setLeaderPriority("a", 1);
    service.setLeaderPriority("b", 1);
    service.tick(Set.of());
    assertThat(three.transferee()).isZero();
  }

  @Test
  void leadershipTransfersOnRequestToACaughtUpVoter() {
    service.setLeaderPriority("b", -1);
    service.resign();
    assertThat(three.transferee()).isEqualTo(3);
    service.transferTo(service.find("b"));
    assertThat(three.transferee()).isEqualTo(2);
    three.setHealth(2, LAGS);
    three.setHealth(3, MemberHealth.UNKNOWN);
    assertThatThrownBy(() -> service.transferTo(service.find("b")))
        .hasMessageContaining("'b' cannot become leader");
    assertThatThrownBy(service::resign).hasMessageContaining("no other PD");
  }

  @Test
  void attributeUpdateDoesNotRestoreARemovedMember() {
    var moved = member(2, "b").withClientUrls(List.of("http://b:2379"));
    service.updateAttributes(moved);
    assertThat(service.find("b").clientUrls()).containsExactly("http://b:2379");
    service.remove(2);
    service.updateAttributes(moved);
    assertThat(names(three.membership().allMembers())).containsExactly("a", "c");
  }

  @Test
  void leadershipReturnsToTheZoneAfterAWhileUnlessAPriorityForbidsIt() {

    for (int i = 0; i < MembershipService.TICKS_BEFORE_RETURN_TO_ZONE; i++) {
      service.tick(Set.of(3L));
    }
    service.setLeaderPriority("c", -1);
    service.tick(Set.of(3L));
    service.setLeaderPriority("c", 0);
    three.setHealth(3, JUST_BACK);
    service.tick(Set.of(3L));
    assertThat(three.transferee()).isZero();
    three.setHealth(3, WELL);
    service.tick(Set.of(3L));
    assertThat(three.transferee()).isEqualTo(3);
  }
}
