package dev.cairn.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.raft.RaftPolicy;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.role.RoleKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Hibernation, and committed entries that arrive without a leader.
class HibernationStoryTest {
  private static Cluster idleCluster() {
    Cluster cluster = Cluster.of(1, 2, 3);
    cluster.elect(1);
    cluster.propose(1, "a");
    cluster.ticks(4);
    return cluster;
  }

  private static List<Entry> logOf(Cluster cluster, long id, long from) {
    return cluster.node(id).entries(from, 1 << 20);
  }

  @Test
  void aGroupIsSettledOnceAllHaveAppliedAllAndTheLeaderKnows() {
    Cluster cluster = Cluster.of(1, 2, 3);
    assertThat(cluster.node(1).canHibernate()).isFalse();
    cluster.elect(1);
    cluster.propose(1, "a");
    assertThat(cluster.node(1).canHibernate()).isFalse();
    cluster.ticks(4);
    for (long id = 1; id <= 3; id++) {
      assertThat(cluster.node(id).canHibernate()).isTrue();
    }
    cluster.proposeWithoutSettling(1, "b");
    assertThat(cluster.node(1).canHibernate()).isFalse();
  }

  @Test
  void aGroupWithASilentPeerIsNotSettled() {
    Cluster cluster = idleCluster();
    cluster.crash(3);
    cluster.ticks(25);
    assertThat(cluster.node(1).canHibernate()).isFalse();
    cluster.restart(3);
    cluster.ticks(4);
    assertThat(cluster.node(1).canHibernate()).isTrue();
  }

  @Test
  void wokenLeaderSendsHeartbeatsAndDefersItsQuorumCheck() {
    Cluster cluster = idleCluster();
    cluster.ticksOf(1, 9);
    cluster.clearSent();
    cluster.node(1).wake();
    cluster.ticksOf(1, 1);
    assertThat(cluster.sent()).isNotEmpty();
    cluster.assertLeader(1);
  }

  @Test
  void wokenFollowerRestartsItsElectionTimer() {
    Cluster cluster = idleCluster();
    cluster.crash(1);
    cluster.ticksOf(2, 9);
    cluster.node(2).wake();
    cluster.ticksOf(2, 9);
    cluster.assertFollower(2);
  }

  @Test
  void silentLeaderReportTriggersAnEarlyElection() {
    Cluster cluster = idleCluster();
    cluster.crash(1);
    cluster.node(2).onLeaderTimeout();
    cluster.node(3).onLeaderTimeout();
    cluster.ticks(5);
    cluster.assertLeader(2);
  }

  @Test
  void anEarlyElectionNeedsAQuorumThatKnowsTheLeaseIsOver() {
    Cluster cluster = idleCluster();
    cluster.crash(1);
    cluster.node(2).campaignEarly();
    cluster.settle();
    cluster.assertFollower(2);

    cluster.node(2).leaderLeaseExpired();
    cluster.node(2).campaignEarly();
    cluster.settle();
    assertThat(cluster.node(2).role()).isEqualTo(RoleKind.PRE_CANDIDATE);

    cluster.node(3).leaderLeaseExpired();
    cluster.node(2).campaignEarly();
    cluster.settle();
    cluster.assertLeader(2);
  }

  @Test
  void aPeerThatAvoidsLeadershipDoesNotCampaignEarly() {
    Cluster cluster = idleCluster();
    cluster.crash(1);
    cluster
        .node(2)
        .setPolicy(
            new RaftPolicy() {
              @Override
              public boolean avoidsLeadership() {
                return true;
              }
            });
    cluster.node(2).leaderLeaseExpired();
    cluster.node(2).campaignEarly();
    cluster.assertFollower(2);
  }

  @Test
  void leaderContactRestoresTheNormalElectionTimeout() {
    Cluster cluster = idleCluster();
    cluster.node(2).onLeaderTimeout();
    cluster.ticks(2);
    cluster.isolate(1);
    cluster.ticks(9);
    cluster.assertFollower(2);
  }

  @Test
  void committedEntriesAreLearnedWithoutALeader() {
    Cluster cluster = idleCluster();
    cluster.isolate(3);
    cluster.propose(1, "b");
    cluster.propose(1, "c");
    long known = cluster.node(3).lastIndex();
    var missing = logOf(cluster, 1, known + 1);
    long prevTerm = logOf(cluster, 1, known).getFirst().term();
    assertThat(cluster.node(3).appendCommitted(known, prevTerm, missing)).isTrue();
    cluster.settle();
    assertThat(cluster.member(3).applied()).containsExactly("a", "b", "c");
    assertThat(cluster.node(3).appendCommitted(known, prevTerm, missing)).isTrue();
    assertThat(cluster.node(1).appendCommitted(known, prevTerm, missing)).isTrue();
    cluster.assertLeader(1);
  }

  @Test
  void entriesAfterAGapAreNotLearned() {
    Cluster cluster = idleCluster();
    cluster.isolate(3);
    cluster.propose(1, "b");
    cluster.propose(1, "c");
    long last = cluster.node(1).lastIndex();
    long prevTerm = logOf(cluster, 1, last - 1).getFirst().term();
    assertThat(cluster.node(3).appendCommitted(last - 1, prevTerm, logOf(cluster, 1, last)))
        .isFalse();
    assertThat(cluster.member(3).applied()).containsExactly("a");
  }
}
