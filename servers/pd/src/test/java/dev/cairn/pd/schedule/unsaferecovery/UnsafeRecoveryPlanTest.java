package dev.cairn.pd.schedule.unsaferecovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryPlan.Survivor;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Stores 4 and 5 have failed unless a test says otherwise. A peer's id equals its store's id.
final class UnsafeRecoveryPlanTest {
  private static final Set<Long> LOST = Set.of(4L, 5L);
  private static final Epoch FIRST = new Epoch(1, 1);

  private static Region region(long id, String from, String to, Epoch epoch, long... voters) {
    return new Region(
        id,
        new KeyRange(Key.of(from), Key.of(to)),
        epoch,
        LongStream.of(voters).mapToObj(store -> peer(store, Peer.Role.VOTER)).toList());
  }

  private static Peer peer(long store, Peer.Role role) {
    return new Peer(store, store, role);
  }

  private static SurvivingPeerReport reportFrom(long store, Region region, long term, long index) {
    return new SurvivingPeerReport(store, region, term, index);
  }

  private static UnsafeRecoveryPlan plan(SurvivingPeerReport... found) {
    return UnsafeRecoveryPlan.of(LOST, List.of(found));
  }

  @Test
  void aRegionWithAQuorumIsLeftAlone() {
    var region = region(1, "", "", FIRST, 1, 2, 4);
    var plan = plan(reportFrom(1, region, 7, 10), reportFrom(2, region, 7, 12));
    assertThat(plan.isEmpty()).isTrue();
  }

  @Test
  void theLongestLogWinsAndTheTermOfItsLastEntryComesFirst() {
    var region = region(1, "", "", FIRST, 1, 2, 4, 5, 6);
    var longer = reportFrom(1, region, 7, 100);
    var later = reportFrom(2, region, 8, 50);
    var plan = UnsafeRecoveryPlan.of(Set.of(4L, 5L, 6L), List.of(longer, later));
    assertThat(plan.survivors()).containsExactly(new Survivor(region, later, List.of(longer)));
    assertThat(plan.holes()).isEmpty();
  }

  /// Ties are broken deterministically, so that two peers never both become force leader.
  @Test
  void equalLogsAreChosenDeterministically() {
    var region = region(1, "", "", FIRST, 1, 2, 4, 5, 6);
    var one = reportFrom(1, region, 7, 100);
    var two = reportFrom(2, region, 7, 100);
    var lost = Set.of(4L, 5L, 6L);
    assertThat(UnsafeRecoveryPlan.of(lost, List.of(one, two)))
        .isEqualTo(UnsafeRecoveryPlan.of(lost, List.of(two, one)));
    assertThat(UnsafeRecoveryPlan.of(lost, List.of(one, two)).survivors().getFirst().chosen())
        .isEqualTo(one);
  }

  /// Store 1 missed that the Region moved from it to surviving stores.
  @Test
  void aRemovedPeerIsIgnored() {
    var old = region(1, "", "", FIRST, 1, 4, 5);
    var now = region(1, "", "", new Epoch(5, 1), 2, 3, 4);
    assertThat(
            plan(reportFrom(1, old, 7, 10), reportFrom(2, now, 9, 50), reportFrom(3, now, 9, 50))
                .isEmpty())
        .isTrue();
  }

  /// The failed stores split the Region, and the left half then moved to store 2.
  @Test
  void aPeerThatMissedASplitLosesToANewerRegion() {
    var whole = region(1, "", "", FIRST, 1, 4, 5);
    var left = region(2, "", "m", new Epoch(4, 2), 2, 3, 4);
    var plan =
        plan(reportFrom(1, whole, 7, 10), reportFrom(2, left, 8, 20), reportFrom(3, left, 8, 20));
    assertThat(plan.survivors()).isEmpty();
    assertThat(plan.holes()).containsExactly(new KeyRange(Key.of("m"), Key.EMPTY));
  }

  @Test
  void aJointStateNeedsAMajorityOfBothConfigurations() {
    var half =
        new Region(
            1,
            KeyRange.ALL,
            new Epoch(3, 1),
            List.of(
                peer(1, Peer.Role.VOTER),
                peer(2, Peer.Role.DEMOTING_VOTER),
                peer(4, Peer.Role.VOTER),
                peer(5, Peer.Role.INCOMING_VOTER)));
    assertThat(plan(reportFrom(1, half, 7, 10), reportFrom(2, half, 7, 11)).survivors())
        .as("1 and 2 are a majority of the old voters, not of the new ones")
        .extracting(one -> one.chosen().store())
        .containsExactly(2L);
  }

  @Test
  void aLearnerIsChosenOnlyWhereNoVoterIsLeft() {
    var peers =
        List.of(
            peer(1, Peer.Role.VOTER),
            peer(2, Peer.Role.LEARNER),
            peer(4, Peer.Role.VOTER),
            peer(5, Peer.Role.VOTER));
    var region = new Region(1, KeyRange.ALL, FIRST, peers);
    var voter = reportFrom(1, region, 7, 10);
    var learner = reportFrom(2, region, 7, 20);
    assertThat(plan(voter, learner).survivors().getFirst().chosen()).isEqualTo(voter);
    assertThat(plan(learner).survivors().getFirst().chosen()).isEqualTo(learner);
  }

  @Test
  void rangesWithoutASurvivingReplicaAreHoles() {
    var middle = region(1, "c", "f", FIRST, 1, 2, 3);
    var next = region(2, "f", "k", FIRST, 1, 2, 3);
    assertThat(plan(reportFrom(1, middle, 7, 10), reportFrom(1, next, 7, 10)).holes())
        .containsExactly(
            new KeyRange(Key.EMPTY, Key.of("c")), new KeyRange(Key.of("k"), Key.EMPTY));
    assertThat(plan().holes()).containsExactly(KeyRange.ALL);
  }
}
