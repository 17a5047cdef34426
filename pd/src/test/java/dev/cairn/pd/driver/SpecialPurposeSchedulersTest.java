package dev.cairn.pd.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.health.HealthConfig;
import dev.cairn.pd.label.LabelRule;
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
    var fleet = new MultiRegionCluster(stores, regions, 10).run(Duration.ofMinutes(30));
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    return fleet;
  }

  @Test
  void aSlowStoreIsEvictedUntilItHasBeenHealthyForTenMinutes() {
    var fleet = balancedCluster(3, 60);
    fleet.report(1, 99, false).run(A_WHILE);
    assertThat(fleet.leaders().getFirst()).as("slow, but bearable").isPositive();
    fleet.report(1, 100, false).run(Duration.ofSeconds(30));
    assertThat(fleet.leaders().getFirst()).isZero();
    fleet.assertConverged();
    fleet.restartPd().report(1, 50, false).run(A_WHILE);
    assertThat(fleet.leaders().getFirst()).as("better is not well").isZero();
    fleet.report(1, 1, false).run(A_WHILE.minusMinutes(1));
    assertThat(fleet.leaders().getFirst()).isZero();
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    fleet.assertConverged();
  }

  @Test
  void noStoreIsEvictedWhenSeveralAreSlow() {
    var fleet = balancedCluster(3, 60);
    fleet.report(1, 100, false).report(2, 80, false).assertConverged();
    fleet.report(2, 79, false).run(Duration.ofSeconds(30));
    assertThat(fleet.leaders().getFirst()).isZero();
    fleet.report(2, 100, false).run(A_WHILE);
    assertThat(fleet.leaders().get(1)).as("one at a time").isPositive();
  }

  @Test
  void aStoreThatIsAboutToStopLosesItsLeadersAndGetsThemBack() {
    var fleet = balancedCluster(3, 60);
    fleet.report(2, 1, true).run(Duration.ofSeconds(30));
    assertThat(fleet.leaders().get(1)).isZero();
    fleet.assertConverged();
    fleet.report(2, 1, false).run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    fleet.assertConverged();
  }

  @Test
  void anUnreachableStoreIsEvictedAfterSeveralFailedHealthChecks() {
    var fleet = balancedCluster(3, 60);
    var all = Set.of(1L, 2L, 3L);
    for (int look = 1; look <= HealthConfig.DEFAULT.threshold(); look++) {
      assertThat(fleet.leaders().get(1)).as("before look %d", look).isPositive();
      fleet.driver().recordHealthCheck(all, Set.of(1L, 3L), HealthConfig.DEFAULT);
      fleet.run(Duration.ofSeconds(5));
    }
    fleet.run(Duration.ofSeconds(30));
    assertThat(fleet.leaders().get(1)).isZero();
    for (int look = 1; look <= HealthConfig.DEFAULT.threshold(); look++) {
      assertThat(fleet.leaders().get(1)).as("before good look %d", look).isZero();
      fleet.driver().recordHealthCheck(all, all, HealthConfig.DEFAULT);
      fleet.run(Duration.ofSeconds(5));
    }
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    fleet.assertConverged();
  }

  @Test
  void storesWhoseLabelRejectsLeadersLeadNothing() {
    var fleet = balancedCluster(4, 60);
    fleet.label(1, "zone=far").label(2, "zone=far").label(3, "zone=near").label(4, "zone=near");
    fleet
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.settings().labelProperties().update(Map.of("reject-leader", "zone=far"));
          return fleet;
        });
    fleet.addScheduler("label-scheduler", Map.of()).run(A_WHILE);
    assertThat(fleet.leaders().subList(0, 2)).containsExactly(0, 0);
    assertThat(spread(fleet.leaders().subList(2, 4))).isLessThanOrEqualTo(10);
    fleet.assertConverged();
  }

  private static List<Integer> count(
      MultiRegionCluster fleet, Predicate<RegionInfo> which, boolean leadersOnly) {
    var counts = new ArrayList<>(Collections.nCopies(fleet.peers().size(), 0));
    for (var region : fleet.regions()) {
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
    var fleet = new MultiRegionCluster(6, 120, 10).run(Duration.ofMinutes(30));
    Predicate<RegionInfo> table =
        region -> {
          var start = region.region().range().start().toString();
          return start.compareTo("00090") >= 0 && start.compareTo("00110") < 0;
        };
    assertThat(spread(count(fleet, table, false))).as("replicas before").isGreaterThan(5);
    fleet.addScheduler("scatter-range-t", Map.of("start-key", "0009%30", "end-key", "00110"));
    fleet.run(Duration.ofHours(1));
    assertThat(spread(count(fleet, table, false))).isLessThanOrEqualTo(4);
    assertThat(spread(count(fleet, table, true))).isLessThanOrEqualTo(4);
    assertThat(spread(fleet.peers())).isLessThanOrEqualTo(5);
    fleet.assertConverged();
    fleet.restartPd();
    Set<String> on = fleet.driver().withCoordinator(scheduling -> scheduling.schedulers().names());
    assertThat(on).contains("scatter-range-t");
    fleet.removeScheduler("scatter-range-t").restartPd();
    on = fleet.driver().withCoordinator(scheduling -> scheduling.schedulers().names());
    assertThat(on).doesNotContain("scatter-range-t");
  }

  @Test
  void aDenyLabelBlocksBalancingButNotEviction() {
    var fleet = new MultiRegionCluster(3, 60, 10);
    var still = new KeyRange(Key.of("00010"), Key.of("00030"));
    var deny = new LabelRule.Label("schedule", "deny", 0, Duration.ZERO);
    fleet
        .driver()
        .withCoordinator(scheduling -> {
          var rule = new LabelRule("import", 0, List.of(deny), List.of(still));
          scheduling.labels().patch(List.of(), List.of(rule));
          return rule;
        });
    fleet.run(Duration.ofMinutes(30));
    Predicate<RegionInfo> inside = region -> still.contains(region.region().range());
    assertThat(count(fleet, inside, true)).containsExactly(20, 0, 0);
    assertThat(count(fleet, inside.negate(), true).getFirst()).isLessThan(20);
    fleet.assertConverged();
    fleet.report(1, 1, true).run(Duration.ofMinutes(1));
    assertThat(fleet.leaders().getFirst()).isZero();
    assertThat(fleet.splits).as("labels begin where Regions do").isEmpty();
  }

  private static MultiRegionCluster withHotRegions(int stores, int hot) {
    var fleet = balancedCluster(stores, 20);
    fleet.regions().subList(0, hot).forEach(region -> fleet.write(region, 60_000_000));
    return fleet;
  }

  @Test
  void hotRegionsMoveToTheGrantedStores() {
    var fleet = withHotRegions(6, 5);
    fleet.addScheduler(
        "grant-hot-region-scheduler", Map.of("store-leader-id", "5", "store-id", "2,5,6"));
    fleet.run(Duration.ofHours(1));
    for (var region : fleet.regions().subList(0, 5)) {
      assertThat(Objects.requireNonNull(region.leader()).store()).isEqualTo(5);
      assertThat(region.region().peers().stream().map(peer -> peer.store()).sorted())
          .containsExactly(2L, 5L, 6L);
    }
    fleet.assertConverged();
  }

  @Test
  void hotRegionsAreShuffledUntilTheSchedulerIsRemoved() {
    var fleet = withHotRegions(5, 3);
    fleet.removeScheduler("balance-hot-region-scheduler");
    fleet.addScheduler("shuffle-hot-region-scheduler", Map.of("limit", "2")).run(A_WHILE);
    int before = fleet.commandCount();
    fleet.run(A_WHILE);
    assertThat(fleet.commandCount()).isGreaterThan(before + 20);
    fleet.removeScheduler("shuffle-hot-region-scheduler").run(Duration.ofMinutes(30));
    assertThat(fleet.peers().stream().mapToInt(Integer::intValue).sum()).isEqualTo(60);
    fleet.assertConverged();
  }
}
