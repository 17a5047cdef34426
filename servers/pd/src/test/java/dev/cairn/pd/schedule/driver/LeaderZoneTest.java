package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.engine.replicated.Peer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LeaderZoneTest {
  private static final Duration A_WHILE = Duration.ofMinutes(2);
  private static final int REGIONS = 40;
  private static final String EVICTION = "evict-leader-scheduler";

  /// One store for each letter, which is its zone.
  private static MultiRegionCluster preferring(String zone, String stores) {
    var cluster = new MultiRegionCluster(stores.length(), REGIONS, 10);
    for (int i = 0; i < stores.length(); i++) {
      cluster.label(i + 1L, "zone=" + stores.charAt(i));
    }
    return cluster.configure(Map.of("location-labels", "zone", "leader-zone", zone)).run(A_WHILE);
  }

  @Test
  void leadersStayInTheZoneUntilThePreferenceEnds() {
    var cluster = preferring("b", "abc").restartPd().run(A_WHILE);
    assertThat(cluster.leaders()).containsExactly(0, REGIONS, 0);
    cluster.assertConverged();
    assertThat(cluster.configure(Map.of("leader-zone", "")).run(A_WHILE).leaders())
        .doesNotContain(0);
  }

  @Test
  void leadersLeaveAnEvictedSlowOrStoppingStoreAndReturn() {
    var cluster = preferring("b", "abc");
    cluster.report(1, 1, false).report(3, 1, false);
    assertLeavesAndReturns(
        cluster.addScheduler(EVICTION, Map.of("stores", "2")),
        () -> cluster.removeScheduler(EVICTION));
    assertLeavesAndReturns(cluster.report(2, 1, true), () -> cluster.report(2, 1, false));
    assertLeavesAndReturns(
        cluster.report(2, 100, false),
        () -> cluster.report(2, 1, false).run(Duration.ofMinutes(30)));
  }

  private static void assertLeavesAndReturns(MultiRegionCluster cluster, Runnable recovery) {
    assertThat(cluster.run(A_WHILE).leaders().get(1)).isZero();
    recovery.run();
    assertThat(cluster.run(A_WHILE).leaders()).containsExactly(0, REGIONS, 0);
  }

  @Test
  void aStoreThatOnlyTakesNoNewLeadersKeepsItsOwn() {
    var cluster = preferring("b", "abc").process(2, 0, /* busy= */ true);
    assertThat(cluster.run(A_WHILE).leaders()).containsExactly(0, REGIONS, 0);
  }

  @Test
  void everyRegionGetsOneVoterInTheZone() {
    var cluster = preferring("d", "abcdd").run(Duration.ofMinutes(5));
    assertThat(cluster.leaders().subList(0, 3)).containsOnly(0);
    assertThat(cluster.leaders().subList(3, 5)).doesNotContain(0);
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(
            stores -> assertThat(stores).hasSize(3).filteredOn(store -> store > 3).hasSize(1));
    cluster.assertConverged();
  }

  @Test
  void theReplicasOfALostZoneAreRebuiltElsewhere() {
    var cluster = preferring("b", "abcc").kill(2).run(Duration.ofMinutes(35));
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(stores -> assertThat(stores).containsExactlyInAnyOrder(1L, 3L, 4L));
  }

  @Test
  void aZoneWithoutAStoreIsRefused() {
    assertThatThrownBy(() -> preferring("B", "abc"))
        .hasMessage("leader-zone 'B' is not one of the stores' zones [a, b, c]");
  }
}
