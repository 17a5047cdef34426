package dev.cairn.pd.tolerance;

import static dev.cairn.pd.tolerance.FaultTolerance.Survival.NO;
import static dev.cairn.pd.tolerance.FaultTolerance.Survival.UNKNOWN;
import static dev.cairn.pd.tolerance.FaultTolerance.Survival.YES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.tolerance.FaultTolerance.Expected;
import dev.cairn.pd.tolerance.FaultTolerance.Risk;
import dev.cairn.pd.tolerance.FaultTolerance.Survival;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaultToleranceTest {
  private final PlacedCluster cluster = new PlacedCluster();

  /// Three hosts in three zones, each with a member and a store. Store 4 shares the first host.
  private void threeZones() {
    for (int i = 1; i <= 3; i++) {
      cluster.member(i, "10.0.0." + i);
      cluster.store(i, "10.0.0." + i, "name=s" + i, "host=h" + i, "zone=z" + i);
    }
    cluster.store(4, "10.0.0.1", "name=s4", "host=h1", "zone=z1");
    cluster.regions("1 2 3", "4 2 3");
  }

  private static List<Survival> answers(FaultTolerance tolerance) {
    return Arrays.stream(Failure.values()).map(each -> tolerance.answer(each).survives()).toList();
  }

  private static List<String> risks(FaultTolerance tolerance, Failure failure) {
    return tolerance.risks().stream()
        .filter(risk -> risk.kind() == failure)
        .map(Risk::name)
        .toList();
  }

  private static StoreStats stats(boolean stopping, Set<Long> damaged) {
    return new StoreStats(
        0, 0, 0, 0, 0, StoreStats.NONE.snapshots(), false, 1, stopping, StoreLoad.UNKNOWN, damaged);
  }

  @Test
  void replicasAndMembersInThreeZonesSurviveEveryLoss() {
    threeZones();
    var tolerance = cluster.tolerance();
    assertThat(answers(tolerance)).containsOnly(YES);
    assertThat(tolerance.risks()).isEmpty();
    assertThat(tolerance.zone().reason()).isEmpty();
    assertThat(tolerance.zone().expected()).isEqualTo(new Expected(true, true));
  }

  @Test
  void aHostWithTwoReplicasIsARiskWhoseRemedyIsLocationLabels() {
    threeZones();
    cluster.regions("1 2 3", "1 4 3");
    var tolerance = cluster.tolerance();
    assertThat(answers(tolerance)).containsExactly(YES, YES, NO, NO);
    assertThat(tolerance.risks().getFirst())
        .isEqualTo(
            new Risk(
                Failure.HOST,
                "h1",
                List.of(1L, 4L),
                List.of("pd1"),
                1,
                false,
                "Losing host h1 would stop 1 of 2 Regions, because location-labels lacks 'host'.",
                "Run 'cairn ctl config set location-labels zone,host'."));
    assertThat(tolerance.zone().remedy()).isEqualTo(tolerance.host().remedy());

    cluster.configure("location-labels", "zone,host");
    assertThat(cluster.tolerance().host().remedy()).startsWith("Wait for PD to move the replicas");
  }

  @Test
  void storesWithoutLabelsAreOnTheHostOfTheirAddress() {
    for (int i = 1; i <= 4; i++) {
      cluster.store(i, "10.0.0." + (i % 3));
    }
    cluster.member(1, "10.0.0.1");
    cluster.regions("1 4 3");
    cluster.configure("location-labels", "host");
    var host = cluster.tolerance().host();
    assertThat(host.reason())
        .isEqualTo(
            "Losing host 10.0.0.1 would stop 1 of 1 Region, because stores 1, 2, 3 and 4 have no"
                + " label 'host'. Losing host 10.0.0.1 would stop PD, because it has only 1 voting"
                + " member.");
    assertThat(host.expected()).isEqualTo(new Expected(true, false));
  }

  @Test
  void aPlaygroundSurvivesAStoreAndIsNotExpectedToSurviveMore() {
    cluster.member(1, "localhost");
    cluster.store(1, "127.0.0.1");
    cluster.store(2, "127.0.0.2");
    cluster.store(3, "[::1]");
    cluster.regions("1 2 3");
    var tolerance = cluster.tolerance();
    assertThat(answers(tolerance)).containsExactly(YES, NO, NO, UNKNOWN);
    assertThat(tolerance.host().reason()).contains("the running stores are on only 1 host");
    assertThat(tolerance.zone().reason()).isEqualTo("No store has the label 'zone'.");
    assertThat(List.of(tolerance.member(), tolerance.host(), tolerance.zone()))
        .allMatch(answer -> answer.expected().equals(new Expected(false, false)));
  }

  @Test
  void twoZonesAreTooFew() {
    threeZones();
    cluster.store(3, "10.0.0.3", "zone=Z2");
    var zone = cluster.tolerance().zone();
    assertThat(zone.reason())
        .isEqualTo(
            "Losing zone z2 would stop 2 of 2 Regions, because the running stores are in only 2"
                + " zones. Losing zone z2 would stop PD, because half or more of its members are"
                + " there.");
    assertThat(zone.remedy())
        .isEqualTo(
            "Run stores in at least 3 zones. Spread PD's members evenly over at least 3 zones.");
    assertThat(zone.expected()).isEqualTo(new Expected(false, false));
  }

  @Test
  void aStoreWithoutAZoneMakesTheAnswerUnknownUnlessItIsNoAnyway() {
    threeZones();
    cluster.store(5, "10.0.0.5", "host=h5");
    assertThat(cluster.tolerance().zone().survives()).as("while it is empty").isEqualTo(YES);
    cluster.regions("1 2 5");
    assertThat(answers(cluster.tolerance())).containsExactly(YES, YES, YES, UNKNOWN);
    assertThat(cluster.tolerance().zone().reason()).contains("store 5 has no label 'zone'");
    cluster.regions("1 4 5");
    assertThat(cluster.tolerance().zone().survives()).isEqualTo(NO);
  }

  @Test
  void aMemberIsPlacedByItsLabelsOrElseByTheStoresAtItsAddress() {
    threeZones();
    cluster.member(3, "10.0.0.9");
    var zone = cluster.tolerance().zone();
    assertThat(List.of(zone.regions(), zone.pd())).containsExactly(YES, UNKNOWN);
    assertThat(zone.reason()).contains("PD member pd3 has no label 'zone'");
    cluster.member(3, "10.0.0.9", "zone=z3");
    assertThat(answers(cluster.tolerance())).containsOnly(YES);
    cluster.member(3, "10.0.0.9", "host=h1");
    assertThat(answers(cluster.tolerance())).containsExactly(YES, YES, NO, NO);
    assertThat(cluster.tolerance().risks()).allMatch(risk -> risk.pd() && risk.regions() == 0);
  }

  @Test
  void withAStoreDownTheOthersCannotBeLost() {
    threeZones();
    cluster.silentStores.add(3L);
    var tolerance = cluster.after(11);
    assertThat(risks(tolerance, Failure.STORE)).containsExactly("s1", "s2", "s4");
    assertThat(risks(tolerance, Failure.HOST)).containsExactly("h1", "h2");
    assertThat(tolerance.store().reason())
        .isEqualTo(
            "Losing store 2 (s2), 1 (s1) or 4 (s4) would stop up to 2 of 2 Regions, because store 3"
                + " (s3) is down.");
    assertThat(tolerance.store().remedy()).isEqualTo("Start or replace store 3 (s3).");
    assertThat(tolerance.host().expected().regions()).isTrue();
  }

  @Test
  void aRegionWithoutAMajoritySurvivesNothing() {
    threeZones();
    cluster.silentStores.addAll(List.of(2L, 3L));
    var tolerance = cluster.after(11);
    assertThat(answers(tolerance)).containsExactly(NO, YES, NO, NO);
    assertThat(tolerance.store().reason()).contains("already missing in 2 of 2 Regions");
  }

  @ParameterizedTest
  @CsvSource({
    "1 2 3L, s1 s2, replicas are missing",
    "1 2 3P, s1 s2, catching up",
    "1 2 3D, s1 s2, not responding",
    "1 2 3 4L, '', ''",
    "1 2 3- 4+, '', ''",
    "1 2 3+, s1 s2, replicas are missing",
    "1 2D 3- 4+, s1 s3 s4, not responding",
  })
  void onlyWorkingVotersCountAndAJointStateNeedsBothMajorities(
      String peers, String risky, String reason) {
    threeZones();
    cluster.regions(peers);
    var tolerance = cluster.tolerance();
    assertThat(String.join(" ", risks(tolerance, Failure.STORE))).isEqualTo(risky);
    assertThat(tolerance.store().reason()).contains(reason);
  }

  @Test
  void aReplicaThatMovesWithinItsHostPutsNothingAtRisk() {
    threeZones();
    cluster.regions("2 3 1- 4+");
    assertThat(answers(cluster.tolerance())).containsOnly(YES);
    cluster.regions("2 1 3- 4+");
    assertThat(risks(cluster.tolerance(), Failure.HOST)).containsExactly("h1");
  }

  @Test
  void aStoreThatStopsOrHasADamagedReplicaDoesNotCount() {
    threeZones();
    cluster.stats.put(1L, stats(/* stopping= */ true, Set.of()));
    assertThat(cluster.tolerance().store().reason()).endsWith("store 1 (s1) is down.");
    cluster.stats.put(1L, stats(/* stopping= */ false, Set.of(10L)));
    assertThat(cluster.tolerance().store().reason()).contains("1 of 2 Regions", "damaged");
  }

  @Test
  void aStoreThatIsBeingRemovedCountsUnlessItIsDestroyed() {
    threeZones();
    cluster.driver.takeOffline(4, /* destroyed= */ false);
    assertThat(cluster.tolerance().store().survives()).isEqualTo(YES);
    cluster.driver.takeOffline(4, /* destroyed= */ true);
    assertThat(risks(cluster.tolerance(), Failure.STORE)).containsExactly("s2", "s3");
  }

  @Test
  void oneReplicaIsNotExpectedToSurvive() {
    threeZones();
    cluster.driver.setMaxReplicas(1);
    cluster.regions("1");
    var store = cluster.tolerance().store();
    assertThat(store.reason()).contains("asks for fewer than 3 voters");
    assertThat(store.expected().regions()).isFalse();
  }

  @Test
  void fourVotersNeedFourZones() {
    threeZones();
    cluster.driver.setMaxReplicas(4);
    cluster.regions("1 2 3 4");
    assertThat(cluster.tolerance().zone().remedy()).isEqualTo("Run stores in at least 4 zones.");
  }

  @Test
  void aSilentMemberIsAwaitedAndThenDownAndALearnerDoesNotReplaceIt() {
    threeZones();
    var learner = new Member(4, "pd4", List.of("http://10.0.0.4:2380"));
    cluster.meta.apply(new MetaBatch().put(MetaKeys.learner(4), learner.encode()));
    cluster.silentMembers.add("pd3");
    assertThat(cluster.tolerance().member().survives()).isEqualTo(UNKNOWN);
    var tolerance = cluster.after(5);
    assertThat(answers(tolerance)).containsExactly(YES, NO, NO, NO);
    assertThat(tolerance.member().reason())
        .isEqualTo("Losing PD member pd1 or pd2 would stop PD, because PD member pd3 is down.");
  }

  @Test
  void aNewLeaderCannotTellUntilTheStoresAndRegionsHaveReported() {
    threeZones();
    cluster.failOver();
    cluster.silentStores.add(3L);
    assertThat(answers(cluster.tolerance())).containsExactly(UNKNOWN, YES, UNKNOWN, UNKNOWN);
    assertThat(cluster.tolerance().store().reason()).contains("not heard from 2 of 2 Regions");
    cluster.regions("1 2 3", "4 2 3");
    assertThat(cluster.tolerance().store().reason())
        .isEqualTo("The PD leader has not heard from store 3 (s3) yet.");
    cluster.silentStores.clear();
    assertThat(answers(cluster.tolerance())).containsOnly(YES);
  }

  @Test
  void keysWithoutARegionMakeTheAnswerUnknown() {
    cluster.member(1, "10.0.0.1");
    assertThat(cluster.tolerance().store().reason()).isEqualTo("The cluster has no Regions yet.");
    threeZones();
    cluster.regions("1 2 3");
    cluster.report(10, new KeyRange(Key.EMPTY, Key.of("m")), "1 2 3");
    assertThat(cluster.tolerance().store().survives()).isEqualTo(UNKNOWN);
  }

  @Test
  void longListsAreCut() {
    assertThat(Explanation.list(List.of("a", "b", "c", "d", "e", "f"), "or"))
        .isEqualTo("a, b, c, d or 2 others");
  }

  @Test
  @Tag("soak")
  void aHundredThousandRegionsAreCounted() {
    threeZones();
    var peers = new String[100_000];
    Arrays.setAll(peers, i -> i % 2 == 0 ? "1 2 3" : "1 4 3");
    cluster.regions(peers);
    assertThat(cluster.tolerance().host().reason()).contains("50,000 of 100,000 Regions");
  }
}
