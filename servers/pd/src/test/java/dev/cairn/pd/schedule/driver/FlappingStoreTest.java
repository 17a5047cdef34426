package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Store 3 fails. It has no leaders at first, and none are moved until the test lets time pass.
final class FlappingStoreTest {
  private static final Set<Long> ALL = Set.of(1L, 2L, 3L);

  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 30, 96);

  private void check(Set<Long> responding) {
    cluster.driver().recordHealthCheck(ALL, responding, HealthConfig.DEFAULT);
  }

  private void outages(int count) {
    ALL.forEach(store -> cluster.process(store, 100, false));
    for (int i = 0; i < count; i++) {
      check(Set.of(1L, 2L));
      check(Set.of(1L, 2L));
      check(ALL);
    }
  }

  private int leadersAfter(int seconds) {
    for (int elapsed = 0; elapsed < seconds; elapsed += 5) {
      cluster.run(Duration.ofSeconds(5));
      check(ALL);
    }
    return cluster.leaders().getLast();
  }

  private Optional<String> delay() {
    return cluster.driver().inspect(scheduling -> scheduling.health().leaderDelay(3));
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 60", "3, 120", "4, 240", "100, 1800"})
  void leadersReturnLaterAfterEachOutage(int count, int seconds) {
    outages(count);
    assertThat(leadersAfter(seconds)).isZero();
    assertThat(leadersAfter(20)).isPositive();
  }

  @Test
  void aPlannedRestartEndsTheDelay() {
    outages(4);
    assertThat(delay().orElseThrow()).contains("4 times", "240 s");
    for (int i = 0; i < 3; i++) {
      cluster.report(3, 1, true).run(Duration.ofSeconds(1));
      check(Set.of(1L, 2L));
      cluster.report(3, 1, false).run(Duration.ofSeconds(1));
      check(ALL);
      assertThat(delay()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"650, true", "670, false"})
  void oldOutagesAreForgotten(int stableSeconds, boolean isDelayed) {
    outages(2);
    assertThat(leadersAfter(stableSeconds)).isPositive();
    outages(1);
    assertThat(delay().isPresent()).isEqualTo(isDelayed);
  }

  @Test
  void theLeadersOfAStoppingStoreGoToTheOtherFollower() {
    outages(4);
    cluster.report(1, 1, true);
    assertThat(leadersAfter(60)).isZero();
    assertThat(cluster.leaders()).containsExactly(0, 30, 0);
  }

  @Test
  void aLeaderWhoseReplicaIsRemovedGoesToTheOtherFollower() {
    outages(4);
    assertThat(leadersAfter(30)).isZero();
    var region = cluster.regions().getFirst();
    var steps = OperatorStep.movePeer(region, region.leader(), 9_000, cluster.addStore());
    var move = Operator.of(region, Operator.Kind.REGION, "balance-region", steps);
    cluster.driver().withCoordinator(scheduling -> scheduling.operators().start(move));

    cluster.run(Duration.ofSeconds(20));

    assertThat(cluster.regions().getFirst().region().peer(region.leader().id())).isNull();
    assertThat(cluster.leaders().get(2)).isZero();
  }

  @Test
  void theStoreStillTakesLeadersThatNoOtherCanTake() {
    outages(4);
    cluster.process(2, 100, true).report(1, 1, true);
    assertThat(leadersAfter(60)).isPositive();
  }

  @Test
  void transfersThatAreUnderWayDoNotCompleteAfterTheOutage() {
    outages(2);
    assertThat(leadersAfter(60)).isZero();
    for (int second = 0; second < 5; second++) {
      cluster.clock.advance(Duration.ofSeconds(1));
      // The commands are not executed, as with a frozen target.
      var _ = cluster.driver().tick();
    }
    int underWay =
        cluster.driver().inspect(scheduling -> scheduling.operators().influence(3).leaders());
    assertThat(underWay).isPositive();
    outages(1);
    assertThat(leadersAfter(30)).isZero();
  }
}
