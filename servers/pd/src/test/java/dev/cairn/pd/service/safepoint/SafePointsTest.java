package dev.cairn.pd.service.safepoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SafePointsTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private SafePoints points = load();

  private SafePoints load() {
    return new SafePoints(meta, clock, GcScope.CLUSTER, List::of);
  }

  @Test
  void theSafePointOnlyIncreasesAcrossRestarts() {
    assertThat(points.finishClientRound(points.requestGcSafePoint(10))).isEqualTo(10);
    assertThat(points.finishClientRound(points.requestGcSafePoint(5))).isEqualTo(10);
    points = load();
    assertThat(points.state().gcSafePoint()).isEqualTo(10);
  }

  @Test
  void aServiceSafePointBlocksGcUntilItExpires() {
    points.updateServiceSafePoint(SafePoints.GC_WORKER, 10, Long.MAX_VALUE);
    points.updateServiceSafePoint("backup", 15, 60);
    points = load();
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 20, Long.MAX_VALUE))
        .isEqualTo(new GcBarrier("backup", 60, 15));
    clock.advance(Duration.ofSeconds(61));
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 21, Long.MAX_VALUE).timestamp())
        .isEqualTo(21);
  }

  @Test
  void aLateServiceSafePointIsIgnoredAndGetsTheMinimum() {
    points.updateServiceSafePoint(SafePoints.GC_WORKER, 10, Long.MAX_VALUE);
    assertThat(points.updateServiceSafePoint("late", 9, 60).timestamp()).isEqualTo(10);
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 12, Long.MAX_VALUE).timestamp())
        .isEqualTo(12);
  }

  @Test
  void aServiceSafePointCanBeRemoved() {
    points.updateServiceSafePoint(SafePoints.GC_WORKER, 10, Long.MAX_VALUE);
    points.updateServiceSafePoint("backup", 10, 60);
    points.updateServiceSafePoint("backup", 0, 0);
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 30, Long.MAX_VALUE).timestamp())
        .isEqualTo(30);
  }

  @Test
  void theGcWorkerSafePointDoesNotExpire() {
    assertThatThrownBy(() -> points.updateServiceSafePoint(SafePoints.GC_WORKER, 1, 60))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theSafePointNeverPassesABarrier() {
    points.setBarrier("backup", 15, 60);
    assertThat(points.finishClientRound(points.requestGcSafePoint(20))).isEqualTo(15);
    assertThat(points.advanceTxnSafePoint(20))
        .isEqualTo(new SafePoints.AdvanceResult(15, 15, "GC barrier backup"));
    assertThat(points.deleteBarrier("backup")).isEqualTo(new GcBarrier("backup", 60, 15));
    assertThat(points.deleteBarrier("backup")).isNull();
    assertThat(points.advanceTxnSafePoint(20)).isEqualTo(new SafePoints.AdvanceResult(15, 20, ""));
  }

  @Test
  void everyKindOfAdvanceTakesOwnershipEvenWithAnOlderTarget() {
    points.finishGcRound(20);
    points.finishGcRound(30);
    List<LongConsumer> advances =
        List.of(
            target -> points.advanceTxnSafePoint(target),
            target -> points.requestGcSafePointStrictly(target),
            target -> points.finishClientRound(points.requestGcSafePoint(target)),
            target -> points.updateServiceSafePoint(SafePoints.GC_WORKER, target, Long.MAX_VALUE));
    for (var advance : advances) {
      points.setOwner(GcOwner.PD);
      advance.accept(10);
      points = load();
      points.finishGcRound(40);
      advance.accept(11);
      assertThat(points.state())
          .isEqualTo(new GcState(GcScope.CLUSTER, GcOwner.CLIENT, 30, 20, List.of()));
    }
    assertThat(points.advanceTxnSafePoint(12)).isEqualTo(new SafePoints.AdvanceResult(30, 30, ""));
    assertThat(points.advanceTxnSafePoint(31)).isEqualTo(new SafePoints.AdvanceResult(30, 31, ""));
  }

  @Test
  void afterAHandBackPdCollectsOnlyAsFarAsItResolvedLocks() {
    points.advanceTxnSafePoint(50);
    points.setOwner(GcOwner.PD);
    points = load();
    points.finishGcRound(30);
    assertThat(points.state().gcSafePoint()).isEqualTo(30);
  }

  @Test
  void theGcSafePointNeverPassesTheTxnSafePoint() {
    points.advanceTxnSafePoint(20);
    assertThatThrownBy(() -> points.requestGcSafePointStrictly(21)).hasMessageContaining("beyond");
    assertThat(points.requestGcSafePointStrictly(18)).isEqualTo(18);
    assertThat(points.state().gcSafePoint()).as("before the locks are resolved").isZero();
    assertThat(points.finishClientRound(18)).isEqualTo(18);
    assertThatThrownBy(() -> points.requestGcSafePointStrictly(17)).hasMessageContaining("go back");
    assertThatThrownBy(() -> points.advanceTxnSafePoint(19))
        .hasMessageContainingAll("go back", "PD:gc:ErrDecreasingTxnSafePoint");
    points = load();
    assertThat(points.state())
        .isEqualTo(new GcState(GcScope.CLUSTER, GcOwner.CLIENT, 20, 18, List.of()));
  }

  @Test
  void aBarrierNeedsAnIdAndMustNotBeBehindTheTxnSafePoint() {
    points.advanceTxnSafePoint(20);
    assertThatThrownBy(() -> points.setBarrier("late", 19, 60)).hasMessageContaining("too late");
    assertThatThrownBy(() -> points.setBarrier("", 20, 60)).hasMessageContaining("name");
    assertThatThrownBy(() -> points.setBarrier(SafePoints.GC_WORKER, 20, 60))
        .hasMessageContaining("reserved");
    assertThatThrownBy(() -> points.setBarrier("none", 20, 0)).hasMessageContaining("positive");
    assertThat(points.setBarrier("for ever", 20, Long.MAX_VALUE).ttlSeconds())
        .isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void pdMovesBothPointsUntilAClientDoes() {
    assertThat(points.finishGcRound(10)).isEqualTo(10);
    assertThat(points.state().gcSafePoint()).isZero();
    assertThat(points.finishGcRound(20)).isEqualTo(20);
    assertThat(points.state().gcSafePoint()).isEqualTo(10);
    points.updateServiceSafePoint("backup", 25, 60);
    assertThat(points.state().owner()).isEqualTo(GcOwner.PD);
    points.finishClientRound(points.requestGcSafePoint(20));
    points = load();
    assertThat(points.state().owner()).isEqualTo(GcOwner.CLIENT);
    assertThat(points.finishGcRound(30)).isEqualTo(20);
  }

  @Test
  void readingTheSafePointDoesNotTakeOwnership() {
    points.finishGcRound(10);
    assertThat(points.finishClientRound(points.requestGcSafePoint(0))).isZero();
    points.advanceTxnSafePoint(0);
    points.updateServiceSafePoint(SafePoints.GC_WORKER, 0, Long.MAX_VALUE);
    assertThat(points.state().owner()).isEqualTo(GcOwner.PD);
  }

  @Test
  void theNextLeaderContinuesABarriersTtlWhateverTheClocksRead() {
    points.setBarrier("backup", 15, 60);
    clock.shiftWallClock(Duration.ofDays(1));
    clock.advance(Duration.ofSeconds(20));
    points.barriers().tick();
    for (int term = 0; term < 2; term++) {
      clock.shiftWallClock(Duration.ofDays(1));
      points = load();
      points.setBarrier("other", 15, 5);
      assertThat(points.state().barriers()).contains(new GcBarrier("backup", 40, 15));
    }
    clock.advance(Duration.ofSeconds(40));
    points.barriers().tick();
    assertThat(load().state().barriers()).isEmpty();
    assertThat(meta.get(MetaKeys.CLUSTER_GC.barrierTime())).isNull();
  }

  @Test
  void aBarrierOfAnEarlierReleaseCountsFromItsLastTimestamps() {
    long now = clock.wallMillis();
    meta.apply(
        new MetaBatch()
            .put(MetaKeys.TSO_BOUND, now + 3_000)
            .put(MetaKeys.CLUSTER_GC.barrier("old"), GcBarrierStore.encode(15, now + 60_000)));
    clock.shiftWallClock(Duration.ofDays(1));
    GcStateManager.inheritTime(meta, Duration.ofSeconds(3));
    assertThat(load().state().barriers()).containsExactly(new GcBarrier("old", 60, 15));
  }

  @ParameterizedTest
  @ValueSource(longs = {86_400_000, -86_400_000})
  void aClockJumpNeitherEndsNorExtendsABarrier(long jumpMillis) {
    points.updateServiceSafePoint(SafePoints.GC_WORKER, 10, Long.MAX_VALUE);
    points.updateServiceSafePoint("backup", 15, 60);
    clock.shiftWallClock(Duration.ofMillis(jumpMillis));
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 20, Long.MAX_VALUE))
        .isEqualTo(new GcBarrier("backup", 60, 15));
    clock.advance(Duration.ofSeconds(61));
    assertThat(points.updateServiceSafePoint(SafePoints.GC_WORKER, 21, Long.MAX_VALUE).timestamp())
        .isEqualTo(21);
  }
}
