package dev.cairn.pd.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStep;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schedulers balance a simulated cluster and then converge.
final class BalancingTest {
  private static final Duration A_WHILE = Duration.ofMinutes(10);

  private static int spread(List<Integer> counts) {
    return Collections.max(counts) - Collections.min(counts);
  }

  @Test
  void leadersOnOneStoreAreBalancedAndConverge() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    assertThat(fleet.orders).containsOnlyKeys("Transfer");
    assertThat(fleet.commandCount()).as("none moves twice").isLessThanOrEqualTo(40);
    fleet.assertConverged();
  }

  @Test
  void aSmallToleranceBalancesSmallClustersToo() {
    var fleet = new MultiRegionCluster(3, 9, 10);
    fleet.run(A_WHILE);
    assertThat(fleet.leaders()).containsExactly(9, 0, 0);
    fleet.configure(Map.of("tolerant-size-ratio", "1"));
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(2);
    fleet.assertConverged();
  }

  @Test
  void newStoresGetTheirShareAndNothingMovesTwice() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    fleet.run(A_WHILE);
    fleet.addStore();
    fleet.addStore();
    fleet.run(Duration.ofMinutes(30));
    assertThat(spread(fleet.peers())).isLessThanOrEqualTo(2);
    assertThat(Collections.max(fleet.moves.values())).isLessThanOrEqualTo(2);
    assertThat(fleet.moves.values().stream().mapToInt(Integer::intValue).sum())
        .isLessThanOrEqualTo(75);
    fleet.assertConverged();
  }

  @Test
  void storesThatShareADiskAreBalancedByRegionSize() {
    var fleet = new MultiRegionCluster(5, 60, 10);
    for (long store = 1; store <= 5; store++) {
      // The disks are nearly full, and each store reports at a different time.
      fleet.disk(store, 100, 20 + store % 2);
    }
    fleet.run(Duration.ofMinutes(30));
    assertThat(spread(fleet.peers())).isLessThanOrEqualTo(2);
    fleet.assertConverged();
  }

  @Test
  @Tag("full")
  void nearlyFullDisksAreBalancedByFreeSpace() {
    var fleet = new MultiRegionCluster(4, 400, 100).withSeparateDisks(100, 80);
    // Other data takes up space on the first store's disk.
    fleet.disk(1, 100, 50);
    fleet.run(Duration.ofHours(2));
    assertThat(fleet.free(1)).isGreaterThan(39);
    assertThat(fleet.free(4)).isGreaterThan(39);
    fleet.assertConverged();
  }

  @Test
  void evictLeaderRemovesAllLeadersAndKeepsThemOff() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    fleet.run(A_WHILE);
    addSchedulerStore(fleet, "evict-leader-scheduler", 1);
    fleet.run(Duration.ofSeconds(10));
    assertThat(fleet.leaders().getFirst()).isZero();
    fleet.assertConverged();
    fleet.restartPd().run(A_WHILE);
    assertThat(fleet.leaders().getFirst()).isZero();
    boolean on =
        fleet
            .driver()
            .withCoordinator(s -> s.schedulers().removeStore("evict-leader-scheduler", 1));
    assertThat(on).isTrue();
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void grantLeaderMakesAStoreLeadAllItsRegions() {
    var fleet = new MultiRegionCluster(3, 30, 10);
    addSchedulerStore(fleet, "grant-leader-scheduler", 2);
    fleet.run(A_WHILE);
    assertThat(fleet.leaders()).containsExactly(0, 30, 0);
    fleet.assertConverged();
  }

  private static void addSchedulerStore(MultiRegionCluster fleet, String scheduler, long store) {
    fleet
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.schedulers().addStore(scheduler, store);
          return store;
        });
  }

  @Test
  void aZeroLimitAHaltOrARemovedSchedulerStopsBalancing() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    fleet.configure(Map.of("leader-schedule-limit", "0"));
    fleet.run(A_WHILE);
    assertThat(fleet.commandCount()).isZero();
    fleet.configure(Map.of("leader-schedule-limit", "4"));
    fleet.configure(Map.of("halt-scheduling", "true"));
    fleet.run(A_WHILE);
    assertThat(fleet.commandCount()).isZero();
    fleet.configure(Map.of("halt-scheduling", "false"));
    fleet.driver().withCoordinator(s -> s.schedulers().pause("all", A_WHILE));
    fleet.run(A_WHILE.minusMinutes(1));
    assertThat(fleet.commandCount()).isZero();
    fleet.removeScheduler("balance-leader-scheduler");
    fleet.restartPd().run(A_WHILE);
    assertThat(fleet.commandCount()).isZero();
    fleet.addScheduler("balance-leader-scheduler", Map.of());
    fleet.run(A_WHILE);
    assertThat(fleet.commandCount()).isPositive();
  }

  @Test
  void balancingResumesWhenATtlLimitExpires() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    fleet
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.settings().update(Map.of("leader-schedule-limit", "0"), A_WHILE);
          return fleet;
        });
    fleet.run(Duration.ofMinutes(5)).restartPd().run(Duration.ofMinutes(4));
    assertThat(fleet.commandCount()).isZero();
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void writeHotRegionsAreBalancedAndConverge() {
    var fleet = new MultiRegionCluster(3, 6, 10);
    fleet.run(Duration.ofSeconds(1));
    fleet.regions().forEach(info -> fleet.write(info, 60_000_000));
    fleet.run(Duration.ofMinutes(30));
    assertThat(fleet.leaders()).containsExactly(2, 2, 2);
    assertThat(fleet.orders).containsOnlyKeys("Transfer");
    fleet.assertConverged();
  }

  @Test
  void readAndWriteBalancingDoNotOscillate() {
    var fleet = new MultiRegionCluster(3, 12, 10);
    fleet.run(Duration.ofSeconds(1));
    int i = 0;
    for (var info : fleet.regions()) {
      i++;
      fleet.write(info, i * 53 % 13 * 20_000_000L);
      fleet.read(info, i * 37 % 11 * 20_000_000L);
    }
    fleet.run(Duration.ofMinutes(30));
    fleet.assertConverged();
  }

  @Test
  void writeHotPeersMoveToColdStores() {
    var fleet = new MultiRegionCluster(6, 4, 10);
    fleet.removeScheduler("balance-region-scheduler");
    fleet.run(Duration.ofSeconds(1));
    fleet.regions().forEach(info -> fleet.write(info, 60_000_000));
    fleet.run(Duration.ofMinutes(60));
    assertThat(fleet.peers()).containsExactly(2, 2, 2, 2, 2, 2);
    fleet.assertConverged();
  }

  @Test
  void shufflingNeverEndsAndLosesNoReplica() {
    var fleet = new MultiRegionCluster(4, 20, 10);
    fleet.addScheduler("shuffle-leader-scheduler", Map.of());
    fleet.addScheduler("shuffle-region-scheduler", Map.of());
    fleet.run(A_WHILE);
    int before = fleet.commandCount();
    fleet.run(A_WHILE);
    assertThat(fleet.commandCount()).isGreaterThan(before + 100);
    fleet.removeScheduler("shuffle-leader-scheduler");
    fleet.removeScheduler("shuffle-region-scheduler");
    fleet.run(A_WHILE);
    assertThat(fleet.peers().stream().mapToInt(Integer::intValue).sum()).isEqualTo(60);
    fleet.assertConverged();
  }

  @Test
  void replicaRepairPreemptsAStuckBalanceOperator() {
    var fleet = new MultiRegionCluster(5, 1, 10);
    fleet.run(Duration.ofSeconds(5));
    var region = fleet.driver().scan(KeyRange.ALL, 0).getFirst();
    var from = Objects.requireNonNull(region.region().peerOn(3));
    var hanging =
        Operator.of(
            region,
            Operator.Kind.REGION,
            "balance-region",
            List.of(
                new OperatorStep.AddLearner(77, 4),
                new OperatorStep.RemovePeer(from.id(), from.store())));
    fleet.holdSnapshots(true);
    boolean started = fleet.driver().withCoordinator(s -> s.operators().start(hanging));
    assertThat(started).isTrue();
    fleet.run(Duration.ofSeconds(20)).holdSnapshots(false);
    fleet.driver().takeOffline(2, false);
    fleet.run(Duration.ofSeconds(90));
    assertThat(fleet.driver().storeTotals(2).peers()).isZero();
  }
}
