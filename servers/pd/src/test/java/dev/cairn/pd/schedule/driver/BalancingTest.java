package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.scheduler.SchedulerActivity;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Schedulers balance a simulated cluster and then converge.
@Tag("full")
final class BalancingTest {
  private static final Duration A_WHILE = Duration.ofMinutes(10);

  private static int spread(List<Integer> counts) {
    return Collections.max(counts) - Collections.min(counts);
  }

  @Test
  void leadersOnOneStoreAreBalancedAndConverge() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
    assertThat(cluster.orders).containsOnlyKeys("TransferLeader");
    assertThat(cluster.commandCount()).as("none moves twice").isLessThanOrEqualTo(40);
    cluster.assertConverged();
  }

  @Test
  void aSmallToleranceBalancesSmallClustersToo() {
    var cluster = new MultiRegionCluster(3, 9, 10);
    cluster.run(A_WHILE);
    assertThat(cluster.leaders()).containsExactly(9, 0, 0);
    cluster.configure(Map.of("tolerant-size-ratio", "1"));
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(2);
    cluster.assertConverged();
  }

  @Test
  void newStoresGetTheirShareAndNothingMovesTwice() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    cluster.run(A_WHILE);
    cluster.addStore();
    cluster.addStore();
    cluster.run(Duration.ofMinutes(30));
    assertThat(spread(cluster.peers())).isLessThanOrEqualTo(2);
    assertThat(Collections.max(cluster.moves.values())).isLessThanOrEqualTo(2);
    assertThat(cluster.moves.values().stream().mapToInt(Integer::intValue).sum())
        .isLessThanOrEqualTo(75);
    cluster.assertConverged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void regionsWithOneReplicaAreBalanced(String rulesEnabled) {
    var cluster = new MultiRegionCluster(3, 20, 10);
    cluster.configure(Map.of("enable-placement-rules", rulesEnabled, "max-replicas", "1"));
    cluster.run(A_WHILE);
    cluster.addStore();
    cluster.run(A_WHILE);
    assertThat(cluster.stores(Peer.Role.LEARNER)).allMatch(List::isEmpty);
    assertThat(cluster.stores(Peer.Role.VOTER)).allMatch(stores -> stores.size() == 1);
    assertThat(spread(cluster.peers())).isLessThanOrEqualTo(2);
    cluster.assertConverged();
  }

  @Test
  void storesThatShareADiskAreBalancedByRegionSize() {
    var cluster = new MultiRegionCluster(5, 60, 10);
    for (long store = 1; store <= 5; store++) {
      // The disks are nearly full, and each store reports at a different time.
      cluster.disk(store, 100, 20 + store % 2);
    }
    cluster.run(Duration.ofMinutes(30));
    assertThat(spread(cluster.peers())).isLessThanOrEqualTo(2);
    cluster.assertConverged();
  }

  @Test
  void nearlyFullDisksAreBalancedByFreeSpace() {
    var cluster = new MultiRegionCluster(4, 400, 100).withSeparateDisks(100, 80);
    // Other data takes up space on the first store's disk.
    cluster.disk(1, 100, 50);
    cluster.run(Duration.ofHours(2));
    assertThat(cluster.free(1)).isGreaterThan(39);
    assertThat(cluster.free(4)).isGreaterThan(39);
    cluster.assertConverged();
  }

  @Test
  void evictLeaderRemovesAllLeadersAndKeepsThemOff() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    cluster.run(A_WHILE);
    addSchedulerStore(cluster, "evict-leader-scheduler", 1);
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.leaders().getFirst()).isZero();
    cluster.assertConverged();
    cluster.restartPd().run(A_WHILE);
    assertThat(cluster.leaders().getFirst()).isZero();
    boolean on =
        cluster
            .driver()
            .withCoordinator(s -> s.schedulers().removeStore("evict-leader-scheduler", 1));
    assertThat(on).isTrue();
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void grantLeaderMakesAStoreLeadAllItsRegions() {
    var cluster = new MultiRegionCluster(3, 30, 10);
    addSchedulerStore(cluster, "grant-leader-scheduler", 2);
    cluster.run(A_WHILE);
    assertThat(cluster.leaders()).containsExactly(0, 30, 0);
    cluster.assertConverged();
  }

  private static void addSchedulerStore(MultiRegionCluster cluster, String scheduler, long store) {
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.schedulers().addStore(scheduler, store);
          return store;
        });
  }

  @Test
  void aZeroLimitAHaltOrARemovedSchedulerStopsBalancing() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    cluster.configure(Map.of("leader-schedule-limit", "0"));
    cluster.run(A_WHILE);
    assertThat(cluster.commandCount()).isZero();
    cluster.configure(Map.of("leader-schedule-limit", "4"));
    cluster.configure(Map.of("halt-scheduling", "true"));
    cluster.run(A_WHILE);
    assertThat(cluster.commandCount()).isZero();
    cluster.configure(Map.of("halt-scheduling", "false"));
    cluster.driver().withCoordinator(s -> s.schedulers().pause("all", A_WHILE));
    cluster.run(A_WHILE.minusMinutes(1));
    assertThat(cluster.commandCount()).isZero();
    cluster.removeScheduler("balance-leader-scheduler");
    cluster.restartPd().run(A_WHILE);
    assertThat(cluster.commandCount()).isZero();
    cluster.addScheduler("balance-leader-scheduler", Map.of());
    cluster.run(A_WHILE);
    assertThat(cluster.commandCount()).isPositive();
  }

  @Test
  void balancingResumesWhenATtlLimitExpires() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.settings().update(Map.of("leader-schedule-limit", "0"), A_WHILE);
          return cluster;
        });
    cluster.run(Duration.ofMinutes(5)).restartPd().run(Duration.ofMinutes(4));
    assertThat(cluster.commandCount()).isZero();
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void writeHotRegionsAreBalancedAndConverge() {
    var cluster = new MultiRegionCluster(3, 6, 10);
    cluster.run(Duration.ofSeconds(1));
    cluster.regions().forEach(info -> cluster.write(info, 60_000_000));
    cluster.run(Duration.ofMinutes(30));
    assertThat(cluster.leaders()).containsExactly(2, 2, 2);
    assertThat(cluster.orders).containsOnlyKeys("TransferLeader");
    cluster.assertConverged();
  }

  @Test
  void hotRegionsBelowTheMinimumRateStay() {
    var scheduler = "balance-hot-region-scheduler";
    var cluster = new MultiRegionCluster(3, 6, 10);
    cluster.addScheduler(scheduler, Map.of("min-hot-byte-rate", "5000000"));
    cluster.run(Duration.ofSeconds(1));
    cluster.regions().forEach(info -> cluster.write(info, 60_000_000));
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.leaders()).containsExactly(6, 0, 0);
    cluster.addScheduler(scheduler, Map.of("min-hot-byte-rate", "500000"));
    assertThat(cluster.run(Duration.ofMinutes(10)).leaders()).containsExactly(2, 2, 2);
  }

  @Test
  void aSchedulerReportsWhatItsLastRunDid() {
    var cluster = new MultiRegionCluster(3, 60, 10).configure(Map.of("leader-schedule-limit", "0"));
    assertThat(leaderBalancing(cluster)).isEqualTo(SchedulerActivity.NOT_RUN);
    cluster.run(Duration.ofSeconds(5));
    assertThat(leaderBalancing(cluster)).isEqualTo(SchedulerActivity.AT_SCHEDULE_LIMIT);
    cluster.configure(Map.of("leader-schedule-limit", "4")).driver().tick();
    assertThat(leaderBalancing(cluster)).isEqualTo(SchedulerActivity.SCHEDULING);
    assertThat(leaderBalancing(cluster.run(A_WHILE))).isEqualTo(SchedulerActivity.IDLE);
  }

  private static SchedulerActivity leaderBalancing(MultiRegionCluster cluster) {
    return cluster
        .driver()
        .withCoordinator(scheduling ->
            scheduling.schedulers().activity("balance-leader-scheduler", /* isHalted= */ false));
  }

  @Test
  void readAndWriteBalancingDoNotOscillate() {
    var cluster = new MultiRegionCluster(3, 12, 10);
    cluster.run(Duration.ofSeconds(1));
    int i = 0;
    for (var info : cluster.regions()) {
      i++;
      cluster.write(info, i * 53 % 13 * 20_000_000L);
      cluster.read(info, i * 37 % 11 * 20_000_000L);
    }
    cluster.run(Duration.ofMinutes(30));
    cluster.assertConverged();
  }

  @Test
  void writeHotPeersMoveToColdStores() {
    var cluster = new MultiRegionCluster(6, 4, 10);
    cluster.removeScheduler("balance-region-scheduler");
    cluster.run(Duration.ofSeconds(1));
    cluster.regions().forEach(info -> cluster.write(info, 60_000_000));
    cluster.run(Duration.ofMinutes(60));
    assertThat(cluster.peers()).containsExactly(2, 2, 2, 2, 2, 2);
    cluster.assertConverged();
  }

  @Test
  void shufflingNeverEndsAndLosesNoReplica() {
    var cluster = new MultiRegionCluster(4, 20, 10);
    cluster.addScheduler("shuffle-leader-scheduler", Map.of());
    cluster.addScheduler("shuffle-region-scheduler", Map.of());
    cluster.run(A_WHILE);
    int before = cluster.commandCount();
    cluster.run(A_WHILE);
    assertThat(cluster.commandCount()).isGreaterThan(before + 100);
    cluster.removeScheduler("shuffle-leader-scheduler");
    cluster.removeScheduler("shuffle-region-scheduler");
    cluster.run(A_WHILE);
    assertThat(cluster.peers().stream().mapToInt(Integer::intValue).sum()).isEqualTo(60);
    cluster.assertConverged();
  }

  @Test
  void replicaRepairPreemptsAStuckBalanceOperator() {
    var cluster = new MultiRegionCluster(5, 1, 10);
    cluster.run(Duration.ofSeconds(5));
    var region = cluster.driver().scan(KeyRange.ALL, 0).getFirst();
    var from = Objects.requireNonNull(region.region().peerOn(3));
    var hanging =
        Operator.of(
            region,
            Operator.Kind.REGION,
            "balance-region",
            List.of(
                new OperatorStep.AddLearner(77, 4),
                new OperatorStep.RemovePeer(from.id(), from.store())));
    cluster.holdSnapshots(true);
    boolean started = cluster.driver().withCoordinator(s -> s.operators().start(hanging));
    assertThat(started).isTrue();
    cluster.run(Duration.ofSeconds(20)).holdSnapshots(false);
    cluster.driver().takeOffline(2, false);
    cluster.run(Duration.ofSeconds(90));
    assertThat(cluster.driver().storeTotals(2).peers()).isZero();
  }
}
