package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.RecordedCluster.range;
import static dev.cairn.dashboard.history.RecordedCluster.region;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.dashboard.history.Event.Kind;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class EventListTest {
  private static final String EVICT = SchedulerType.EVICT_LEADER.text();

  private final RecordedCluster cluster = new RecordedCluster();
  private final Region left = region(20, range("", "m"), 2);
  private final Region right = region(10, range("m", "n"), 2);

  @BeforeEach
  void storeOneLeadsBothRegions() {
    cluster.lead(right, 1, 6);
    cluster.lead(left, 1, 6);
    cluster.run(10);
  }

  private List<Kind> kinds() {
    return cluster.events().events().reversed().stream().map(Event::kind).toList();
  }

  private List<String> texts() {
    return cluster.events().events().stream().map(Event::text).toList();
  }

  private List<String> recoveries() {
    return cluster.events().recoveries().stream()
        .map(row ->
            "%d: %d to %d, %s, %s, %d s"
                .formatted(
                    row.region(),
                    row.from(),
                    row.to(),
                    row.cause(),
                    row.state(),
                    row.millis(cluster.clock.wallMillis()) / 1000))
        .toList();
  }

  private void evictStoreOne(boolean evicted) {
    cluster.driver.withCoordinator(coordinator -> {
      if (evicted) {
        coordinator.schedulers().addStore(EVICT, 1);
      } else {
        coordinator.schedulers().removeStore(EVICT, 1);
      }
      return evicted;
    });
  }

  @Test
  void electionsBeforeAndAfterTheFailureIsDeclaredAreBothRecoveries() {
    cluster.alive.remove(1L);
    cluster.run(2);
    cluster.lead(left, 2, 7);
    cluster.run(3);
    assertThat(recoveries()).isEmpty();
    cluster.run(10);
    assertThat(recoveries())
        .containsExactly(
            "20: 1 to 2, STORE_FAILURE, RECOVERED, 2 s",
            "10: 1 to 0, STORE_FAILURE, WAITING, 15 s");
    cluster.lead(right, 3, 7);
    cluster.alive.add(1L);
    cluster.run(20);
    assertThat(recoveries()).contains("10: 1 to 3, STORE_FAILURE, RECOVERED, 15 s").hasSize(2);
    assertThat(kinds())
        .filteredOn(kind -> kind != Kind.LEADERS_MOVED)
        .containsExactly(
            Kind.PD_LEADER,
            Kind.STORE_FAILED,
            Kind.EVICTION_STARTED,
            Kind.STORE_RECOVERED,
            Kind.EVICTION_ENDED);
  }

  @Test
  void aMoveBeforeTheLastHeartbeatIsNotARecovery() {
    cluster.lead(left, 2, 7);
    cluster.lead(right, 3, 7);
    cluster.run(2);
    cluster.alive.remove(1L);
    cluster.run(30);
    assertThat(recoveries()).isEmpty();
    assertThat(texts()).contains("2 leaders moved from store 1 to stores 2, 3");
  }

  @Test
  void aRegionWithoutAQuorumRecoversWhenItsStoresReturn() {
    cluster.alive.removeAll(List.of(1L, 2L));
    cluster.run(25);
    assertThat(recoveries()).contains("20: 1 to 0, STORE_FAILURE, NO_QUORUM, 25 s");
    cluster.alive.addAll(List.of(1L, 2L));
    cluster.lead(left, 1, 7);
    cluster.run(1);
    assertThat(recoveries()).contains("20: 1 to 1, STORE_FAILURE, RECOVERED, 25 s");
  }

  @Test
  void aRestartTooQuickToBeAFailureStillHasRecoveries() {
    cluster.alive.remove(1L);
    cluster.run(2);
    cluster.lead(left, 2, 7);
    cluster.run(1);
    cluster.driver.putStore(RecordedCluster.store(1, 2), StoreSettings.UNKNOWN);
    cluster.alive.add(1L);
    cluster.run(40);
    assertThat(kinds()).doesNotContain(Kind.STORE_FAILED);
    assertThat(texts()).contains("Store 1 (h1:20160) restarted");
    assertThat(recoveries()).containsExactly("20: 1 to 2, STORE_FAILURE, RECOVERED, 2 s");
  }

  @Test
  void aPlannedRestartIsNoFailure() {
    cluster.shutDown(1);
    cluster.lead(left, 2, 7);
    cluster.run(60);
    cluster.driver.putStore(RecordedCluster.store(1, 2), StoreSettings.UNKNOWN);
    cluster.alive.add(1L);
    cluster.run(40);
    assertThat(kinds()).doesNotContain(Kind.STORE_FAILED, Kind.EVICTION_STARTED);
    assertThat(texts())
        .contains("Store 1 (h1:20160) is shutting down", "Store 1 (h1:20160) restarted");
    assertThat(recoveries()).isEmpty();
  }

  @Test
  void aSlowStartAfterAPlannedStopIsNoFailureForAMinute() {
    cluster.shutDown(1);
    cluster.run(10);
    cluster.driver.putStore(RecordedCluster.store(1, 2), StoreSettings.UNKNOWN);
    cluster.run(59);
    assertThat(kinds()).doesNotContain(Kind.STORE_FAILED);
    cluster.run(2);
    assertThat(kinds()).contains(Kind.STORE_FAILED);
  }

  @Test
  void aStoreThatKeepsCrashingAfterAPlannedStopFails() {
    cluster.shutDown(1);
    for (int start = 2; start < 8; start++) {
      cluster.run(10);
      cluster.driver.putStore(RecordedCluster.store(1, start), StoreSettings.UNKNOWN);
    }
    assertThat(kinds()).contains(Kind.STORE_FAILED);
  }

  @Test
  void aStoreThatStaysShutDownFailsAfterFiveMinutes() {
    cluster.shutDown(1);
    cluster.run(299);
    assertThat(kinds()).doesNotContain(Kind.STORE_FAILED);
    cluster.run(2);
    assertThat(kinds()).contains(Kind.STORE_FAILED);
  }

  @Test
  void anEvictionListsItsMovesAndForgetsTheLeadersThatStayed() {
    evictStoreOne(true);
    cluster.run(1);
    cluster.lead(left, 3, 7);
    cluster.run(1);
    assertThat(recoveries())
        .containsExactly(
            "20: 1 to 3, EVICTION, RECOVERED, 1 s", "10: 1 to 0, EVICTION, WAITING, 2 s");
    evictStoreOne(false);
    cluster.run(1);
    assertThat(recoveries()).containsExactly("20: 1 to 3, EVICTION, RECOVERED, 1 s");
    assertThat(kinds()).containsSubsequence(Kind.EVICTION_STARTED, Kind.EVICTION_ENDED);
  }

  @Test
  void aPauseOfPdIsNotAFailureOfTheStores() {
    cluster.clock.advance(Duration.ofMinutes(1));
    cluster.recorder.tick();
    cluster.run(20);
    assertThat(kinds()).containsExactly(Kind.PD_LEADER);
  }

  @Test
  void joiningAndLeavingAreStateChanges() {
    cluster.driver.putStore(RecordedCluster.store(4, 1), StoreSettings.UNKNOWN);
    cluster.run(1);
    cluster.driver.takeOffline(4, false);
    cluster.run(1);
    assertThat(texts())
        .startsWith(
            "Store 4 (h4:20160) is Offline: it is being removed",
            "Store 4 (h4:20160) joined the cluster");
  }

  @Test
  void regionsBeyondTheLimitAreCounted() {
    var regions =
        IntStream.range(0, 798)
            .mapToObj(
                i -> region(100 + i, range("n%03d".formatted(i), "n%03d".formatted(i + 1)), 2))
            .toList();
    regions.forEach(region -> cluster.lead(region, 1, 6));
    cluster.alive.remove(1L);
    cluster.run(2);
    regions.forEach(region -> cluster.lead(region, 2, 7));
    cluster.run(20);
    assertThat(recoveries()).hasSize(500).contains("10: 1 to 0, STORE_FAILURE, WAITING, 22 s");
    assertThat(cluster.events().recoveriesOmitted()).isEqualTo(300);
  }

  @Test
  void aNewPdLeaderContinuesAFailureWithoutRepeatingIt() {
    cluster.alive.remove(1L);
    cluster.run(20);
    var before = cluster.events();
    cluster.failOver();
    assertThat(cluster.events().events()).containsAll(before.events());
    cluster.lead(left, 2, 7);
    cluster.lead(right, 2, 7);
    cluster.run(30);
    assertThat(recoveries()).hasSize(2).contains("20: 1 to 2, STORE_FAILURE, RECOVERED, 21 s");
    cluster.alive.add(1L);
    cluster.run(1);
    assertThat(kinds())
        .containsExactly(
            Kind.PD_LEADER,
            Kind.STORE_FAILED,
            Kind.EVICTION_STARTED,
            Kind.PD_LEADER,
            Kind.STORE_RECOVERED,
            Kind.EVICTION_ENDED);
  }

  @Test
  void theRegionsOfTheSurvivingStoreAreListedWhenTheyLoseTheirMajority() {
    cluster.alive.removeAll(List.of(2L, 3L));
    cluster.run(25);
    assertThat(recoveries())
        .containsExactly(
            "20: 1 to 0, STORE_FAILURE, NO_QUORUM, 25 s",
            "10: 1 to 0, STORE_FAILURE, NO_QUORUM, 25 s");

    cluster.driver.putStore(RecordedCluster.store(2, 2), StoreSettings.UNKNOWN);
    cluster.alive.add(2L);
    cluster.run(2);
    cluster.lead(left, 1, 7);
    cluster.run(1);
    assertThat(recoveries()).contains("20: 1 to 1, STORE_FAILURE, RECOVERED, 27 s");
  }
}
