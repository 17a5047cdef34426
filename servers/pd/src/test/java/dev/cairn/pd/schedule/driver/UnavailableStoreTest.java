package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scheduling around stores that are slow or have just died.
final class UnavailableStoreTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void aMoveToAStoreThatDiesOrHangsIsPlannedAgain(boolean dies, boolean byRules) {
    var cluster = new MultiRegionCluster(4, 1, 1).holdSnapshots(true).run(MINUTE);
    if (byRules) {
      cluster.configure(Map.of("location-labels", "zone"));
      cluster.label(1, "zone=a").label(2, "zone=b").label(3, "zone=c").label(4, "zone=b");
    }
    cluster.driver().takeOffline(2, false);
    assertThat(cluster.run(MINUTE).stores(Peer.Role.LEARNER)).containsExactly(List.of(4L));

    (dies ? cluster.kill(4) : cluster.report(4, 100, false)).run(MINUTE);
    assertThat(cluster.stores(Peer.Role.LEARNER))
        .as("no better store")
        .containsExactly(List.of(4L));
    long spare = cluster.addStore();
    cluster.label(spare, "zone=a");
    assertThat(cluster.run(MINUTE).stores(Peer.Role.LEARNER)).containsExactly(List.of(spare));
    cluster.holdSnapshots(false).run(MINUTE);
    assertThat(cluster.stores(Peer.Role.VOTER).getFirst()).containsExactlyInAnyOrder(1L, 3L, spare);
  }

  @Test
  void evictingASlowStoreReplacesAStuckHotRegionMove() {
    var cluster = new MultiRegionCluster(4, 1, 1).holdSnapshots(true).run(MINUTE);
    var region = cluster.regions().getFirst();
    var move =
        Operator.of(
            region,
            Operator.Kind.HOT_REGION,
            "move-hot-write-peer",
            OperatorStep.movePeer(region, region.voters().getLast(), 9_000, 4));
    cluster.driver().withCoordinator(scheduling -> scheduling.operators().start(move));
    assertThat(cluster.run(MINUTE).driver().operator(region.id()))
        .isEqualTo(new OperatorStatus(move, OperatorStatus.State.RUNNING, ""));
    assertThat(cluster.leaders().getFirst()).isOne();

    assertThat(cluster.report(1, 100, false).run(Duration.ofSeconds(6)).leaders().getFirst())
        .isZero();
  }

  @Test
  void balancersSendNothingToSlowStoresThatAreNotEvicted() {
    var cluster =
        new MultiRegionCluster(4, 60, 96).report(3, 90, false).report(4, 90, false).run(MINUTE);
    assertThat(cluster.leaders().get(1)).isPositive();
    assertThat(cluster.leaders().get(2)).isZero();
    assertThat(cluster.peers().get(3)).isZero();
  }

  @Test
  void theFirstOfSeveralSlowingStoresIsNotEvicted() {
    var cluster =
        new MultiRegionCluster(3, 3, 1)
            .report(2, 60, false)
            .report(3, 60, false)
            .report(1, 100, false);
    assertThat(cluster.run(MINUTE).leaders().getFirst()).isPositive();
  }

  @Test
  void aBriefStallIsNoReasonToEvict() {
    var cluster = new MultiRegionCluster(3, 3, 1).report(1, 100, false).run(Duration.ofSeconds(2));
    assertThat(cluster.report(1, 1, false).run(MINUTE).leaders().getFirst()).isPositive();
  }

  @Test
  void evictionMovesFromARecoveredStoreToASlowOne() {
    var cluster = new MultiRegionCluster(3, 6, 1).report(1, 100, false).run(MINUTE);
    assertThat(cluster.leaders().get(1)).isPositive();
    assertThat(cluster.report(1, 1, false).report(2, 100, false).run(MINUTE).leaders().get(1))
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({"55, true", "85, false"})
  void onlyARelapseRestartsTheRecoveryTime(int peakScore, boolean leadsAgain) {
    var cluster = new MultiRegionCluster(3, 60, 1).report(1, 100, false).run(MINUTE);
    for (int i = 0; i < 7; i++) {
      cluster.report(1, peakScore, false).run(MINUTE).report(1, 10, false).run(MINUTE);
    }
    assertThat(cluster.leaders().getFirst() > 0).isEqualTo(leadsAgain);
  }
}
