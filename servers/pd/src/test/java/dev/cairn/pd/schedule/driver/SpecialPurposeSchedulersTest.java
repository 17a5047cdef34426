package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.schedule.label.LabelRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each special-purpose scheduler reaches its goal and then converges.
@Tag("full")
final class SpecialPurposeSchedulersTest {
  private static final Duration A_WHILE = Duration.ofMinutes(10);

  private static int spread(List<Integer> counts) {
    return Collections.max(counts) - Collections.min(counts);
  }

  private static MultiRegionCluster balancedCluster(int stores, int regions) {
    var cluster = new MultiRegionCluster(stores, regions, 10).run(Duration.ofMinutes(30));
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
    return cluster;
  }

  @Test
  void aSlowStoreIsEvictedUntilItHasBeenHealthyForTenMinutes() {
    var cluster = balancedCluster(3, 60);
    cluster.report(1, 99, false).run(A_WHILE);
    assertThat(cluster.leaders().getFirst()).as("slow, but bearable").isPositive();
    cluster.report(1, 100, false).run(Duration.ofSeconds(30));
    assertThat(cluster.leaders().getFirst()).isZero();
    cluster.assertConverged();
    cluster.restartPd().report(1, 50, false).run(A_WHILE);
    assertThat(cluster.leaders().getFirst()).as("better is not well").isZero();
    cluster.report(1, 1, false).run(A_WHILE.minusMinutes(1));
    assertThat(cluster.leaders().getFirst()).isZero();
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
    cluster.assertConverged();
  }

  @Test
  void noStoreIsEvictedWhenSeveralAreSlow() {
    var cluster = balancedCluster(3, 60);
    cluster.report(1, 100, false).report(2, 80, false).assertConverged();
    cluster.report(2, 79, false).run(Duration.ofSeconds(30));
    assertThat(cluster.leaders().getFirst()).isZero();
    cluster.report(2, 100, false).run(A_WHILE);
    assertThat(cluster.leaders().get(1)).as("one at a time").isPositive();
  }

  @Test
  void aStoreThatIsAboutToStopLosesItsLeadersAndGetsThemBack() {
    var cluster = balancedCluster(3, 60);
    cluster.report(2, 1, true).run(Duration.ofSeconds(30));
    assertThat(cluster.leaders().get(1)).isZero();
    cluster.assertConverged();
    cluster.report(2, 1, false).run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
    cluster.assertConverged();
  }

  @Test
  void anUnreachableStoreIsEvictedAfterSeveralFailedHealthChecks() {
    var cluster = balancedCluster(3, 60);
    var all = Set.of(1L, 2L, 3L);
    for (int look = 1; look <= HealthConfig.DEFAULT.threshold(); look++) {
      assertThat(cluster.leaders().get(1)).as("before look %d", look).isPositive();
      cluster.driver().recordHealthCheck(all, Set.of(1L, 3L), HealthConfig.DEFAULT);
      cluster.run(Duration.ofSeconds(5));
    }
    cluster.run(Duration.ofSeconds(30));
    assertThat(cluster.leaders().get(1)).isZero();
    for (int look = 1; look <= HealthConfig.DEFAULT.threshold(); look++) {
      assertThat(cluster.leaders().get(1)).as("before good look %d", look).isZero();
      cluster.driver().recordHealthCheck(all, all, HealthConfig.DEFAULT);
      cluster.run(Duration.ofSeconds(5));
    }
    cluster.run(A_WHILE);
    assertThat(spread(cluster.leaders())).isLessThanOrEqualTo(10);
    cluster.assertConverged();
  }

  @Test
  void storesWhoseLabelRejectsLeadersLeadNothing() {
    var cluster = balancedCluster(4, 60);
    cluster.label(1, "zone=far").label(2, "zone=far").label(3, "zone=near").label(4, "zone=near");
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.settings().labelProperties().update(Map.of("reject-leader", "zone=far"));
          return cluster;
        });
    cluster.addScheduler("label-scheduler", Map.of()).run(A_WHILE);
    assertThat(cluster.leaders().subList(0, 2)).containsExactly(0, 0);
    assertThat(spread(cluster.leaders().subList(2, 4))).isLessThanOrEqualTo(10);
    cluster.assertConverged();
  }

  private static List<Integer> count(
      MultiRegionCluster cluster, Predicate<RegionInfo> which, boolean leadersOnly) {
    var counts = new ArrayList<>(Collections.nCopies(cluster.peers().size(), 0));
    for (var region : cluster.regions()) {
      for (var peer : region.region().peers()) {
        if (which.test(region) && (!leadersOnly || region.isLeader(peer))) {
          counts.set((int) peer.store() - 1, counts.get((int) peer.store() - 1) + 1);
        }
      }
    }
    return counts;
  }

  @Test
  void aRangeOfKeysIsSpreadOverAllStores() {
    var cluster = new MultiRegionCluster(6, 120, 10).run(Duration.ofMinutes(30));
    Predicate<RegionInfo> table =
        region -> {
          var start = region.region().range().start().toString();
          return start.compareTo("00090") >= 0 && start.compareTo("00110") < 0;
        };
    assertThat(spread(count(cluster, table, false))).as("replicas before").isGreaterThan(5);
    cluster.addScheduler("scatter-range-t", Map.of("start-key", "0009%30", "end-key", "00110"));
    cluster.run(Duration.ofHours(1));
    assertThat(spread(count(cluster, table, false))).isLessThanOrEqualTo(4);
    assertThat(spread(count(cluster, table, true))).isLessThanOrEqualTo(4);
    assertThat(spread(cluster.peers())).isLessThanOrEqualTo(5);
    cluster.assertConverged();
    cluster.restartPd();
    Set<String> on =
        cluster.driver().withCoordinator(scheduling -> scheduling.schedulers().names());
    assertThat(on).contains("scatter-range-t");
    cluster.removeScheduler("scatter-range-t").restartPd();
    on = cluster.driver().withCoordinator(scheduling -> scheduling.schedulers().names());
    assertThat(on).doesNotContain("scatter-range-t");
  }

  @Test
  void aDenyLabelBlocksBalancingButNotEviction() {
    var cluster = new MultiRegionCluster(3, 60, 10);
    var still = new KeyRange(Key.of("00010"), Key.of("00030"));
    var deny = new LabelRule.Label("schedule", "deny", 0, Duration.ZERO);
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          var rule = new LabelRule("import", 0, List.of(deny), List.of(still));
          scheduling.labels().patch(List.of(), List.of(rule));
          return rule;
        });
    cluster.run(Duration.ofMinutes(30));
    Predicate<RegionInfo> inside = region -> still.contains(region.region().range());
    assertThat(count(cluster, inside, true)).containsExactly(20, 0, 0);
    assertThat(count(cluster, inside.negate(), true).getFirst()).isLessThan(20);
    cluster.assertConverged();
    cluster.report(1, 1, true).run(Duration.ofMinutes(1));
    assertThat(cluster.leaders().getFirst()).isZero();
    assertThat(cluster.splits).as("labels begin where Regions do").isEmpty();
  }

  private static MultiRegionCluster withHotRegions(int stores, int hot) {
    var cluster = balancedCluster(stores, 20);
    cluster.regions().subList(0, hot).forEach(region -> cluster.write(region, 60_000_000));
    return cluster;
  }

  @Test
  void hotRegionsMoveToTheGrantedStores() {
    var cluster = withHotRegions(6, 5);
    cluster.addScheduler(
        "grant-hot-region-scheduler", Map.of("store-leader-id", "5", "store-id", "2,5,6"));
    cluster.run(Duration.ofHours(1));
    for (var region : cluster.regions().subList(0, 5)) {
      assertThat(Objects.requireNonNull(region.leader()).store()).isEqualTo(5);
      assertThat(region.region().peers().stream().map(peer -> peer.store()).sorted())
          .containsExactly(2L, 5L, 6L);
    }
    cluster.assertConverged();
  }

  @Test
  void hotRegionsAreShuffledUntilTheSchedulerIsRemoved() {
    var cluster = withHotRegions(5, 3);
    cluster.removeScheduler("balance-hot-region-scheduler");
    cluster.addScheduler("shuffle-hot-region-scheduler", Map.of("limit", "2")).run(A_WHILE);
    int before = cluster.commandCount();
    cluster.run(A_WHILE);
    assertThat(cluster.commandCount()).isGreaterThan(before + 20);
    cluster.removeScheduler("shuffle-hot-region-scheduler").run(Duration.ofMinutes(30));
    assertThat(cluster.peers().stream().mapToInt(Integer::intValue).sum()).isEqualTo(60);
    cluster.assertConverged();
  }
}
