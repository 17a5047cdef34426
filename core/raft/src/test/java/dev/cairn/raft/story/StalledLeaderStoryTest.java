package dev.cairn.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.raft.Message;
import dev.cairn.raft.RaftPolicy;
import dev.cairn.raft.membership.MembershipChange.Kind;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/// Leader transfer away from a hung disk, and the application's [RaftPolicy].
class StalledLeaderStoryTest {
  private static final RaftPolicy AVOIDS_LEADERSHIP =
      new RaftPolicy() {
        @Override
        public boolean avoidsLeadership() {
          return true;
        }
      };

  private final Cluster cluster = Cluster.of(1, 2, 3);

  StalledLeaderStoryTest() {
    cluster.elect(1);
    cluster.ticks(2);
  }

  private void stallWithPendingChange() {
    cluster.member(1).holdDisk();
    cluster.change(1, Kind.ADD_LEARNER, 4);
    cluster.ticks(2);
    assertThat(cluster.node(2).hasPendingChange()).as("its commit is not announced").isTrue();
  }

  private void transferTo(long target) {
    cluster.node(1).transferLeader(target);
    cluster.settle();
  }

  @Test
  void theTargetMustHaveAppliedTheChangeAndTheLeaderNeedNot() {
    stallWithPendingChange();
    cluster.member(3).holdApplying();
    transferTo(3);
    assertThat(cluster.sent(Message.TimeoutNow.class)).isEmpty();

    transferTo(2);
    cluster.assertLeader(2);
    assertThat(cluster.node(1).hasPendingChange()).isTrue();
    assertThat(cluster.node(1).leader()).isEqualTo(2);
    cluster.propose(2, "a");
    assertThat(cluster.member(2).applied()).contains("a");
  }

  @Test
  void afterAnAbortedTransferThereIsNoLeaseWhileFollowersAreAhead() {
    stallWithPendingChange();
    cluster.propose(1, "after the change");
    cluster.isolate(3);
    transferTo(3);
    cluster.ticks(12);
    assertThat(cluster.node(1).status().transferTarget()).isZero();
    assertThat(cluster.node(2).hasPendingChange()).isFalse();
    assertThat(cluster.member(2).applied()).doesNotContain("after the change");
    assertThat(cluster.node(1).leaseAllowed()).isFalse();

    cluster.member(1).releaseDisk();
    cluster.settle();
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
  }

  @Test
  void silentTargetGetsNoTimeoutNowAndTheLeaseReturns() {
    cluster.isolate(2);
    transferTo(2);
    cluster.ticks(12);
    assertThat(cluster.node(1).leaseAllowed()).isTrue();
  }

  @Test
  void aTargetThatThePendingChangeDemotesDoesNotCampaign() {
    cluster.member(1).holdApplying();
    cluster.change(1, Kind.ADD_LEARNER, 2);
    transferTo(2);
    cluster.assertLeader(1);
    transferTo(3);
    cluster.assertLeader(3);
  }

  @Test
  void aForcedTransferReplacesALeaderThatCannotCommitTheChange() {
    cluster.drop(
        message -> message instanceof Message.Append && message.from() == 1 && message.to() == 3);
    stallWithPendingChange();
    transferTo(2);
    cluster.assertLeader(1);

    cluster.node(1).forceTransferLeader(2);
    cluster.settle();
    cluster.assertLeader(2);
    assertThat(cluster.node(2).hasPendingChange()).isFalse();
  }

  @Test
  void aPeerThatAvoidsLeadershipIgnoresATransfer() {
    cluster.node(2).setPolicy(AVOIDS_LEADERSHIP);
    transferTo(2);
    cluster.assertLeader(1);
  }

  @Test
  void aPeerThatAvoidsLeadershipLeadsInTheEndIfNoOtherCan() {
    cluster.node(2).setPolicy(AVOIDS_LEADERSHIP);
    cluster.isolate(3);
    cluster.propose(1, "a");
    cluster.crash(1);
    cluster.dropNothing();
    cluster.ticks(50);
    cluster.assertFollower(2);
    cluster.ticks(60);
    cluster.assertLeader(2);
  }

  @Test
  void aCommitLimitHoldsEntriesBackUntilItIsLifted() {
    cluster
        .node(1)
        .setPolicy(
            new RaftPolicy() {
              @Override
              public long commitLimit(long quorumIndex, LongUnaryOperator match) {
                return match.applyAsLong(3);
              }
            });
    cluster.isolate(3);
    cluster.propose(1, "a");
    assertThat(cluster.member(1).applied()).isEmpty();
    cluster.node(1).setPolicy(RaftPolicy.NONE);
    cluster.ticks(1);
    assertThat(cluster.member(1).applied()).containsExactly("a");
  }
}
