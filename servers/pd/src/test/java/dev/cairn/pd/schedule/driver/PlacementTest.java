package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.label.LabelRule;
import dev.cairn.pd.schedule.rule.LabelConstraint;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RuleManager.Draft;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas move to satisfy the placement rules and then converge.
@Tag("full")
final class PlacementTest {
  private static final Duration A_WHILE = Duration.ofMinutes(20);

  private static void change(MultiRegionCluster cluster, Consumer<Draft> work) {
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.rules().update(work);
          return work;
        });
  }

  private static List<PlacementRule> rules(MultiRegionCluster cluster) {
    return cluster
        .driver()
        .withCoordinator(scheduling -> scheduling.rules().effectiveRules().rules());
  }

  private static PlacementRule rule(
      String name, PlacementRule.Role role, int count, String label, String... values) {
    return new PlacementRule(
        new PlacementRule.Id("test", name),
        new PlacementRule.Priority(0, false),
        KeyRange.ALL,
        role,
        count,
        List.of(new LabelConstraint(label, LabelConstraint.Op.IN, List.of(values))),
        PlacementRule.Location.NONE);
  }

  private static MultiRegionCluster twoStoresInEachOfThreeZones(int regions) {
    var cluster = new MultiRegionCluster(6, regions, 10);
    for (long store = 1; store <= 6; store++) {
      // Each Region starts on stores 1, 2 and 3: two in zone a, one in zone b.
      cluster.label(store, "zone=" + "aabbcc".charAt((int) store - 1), "host=h" + store);
    }
    return cluster;
  }

  private static void assertInThreeZones(MultiRegionCluster cluster) {
    for (var stores : cluster.stores(Peer.Role.VOTER)) {
      var zones = new HashSet<Long>();
      stores.forEach(store -> zones.add((store - 1) / 2));
      assertThat(stores).hasSize(3);
      assertThat(zones).as("zones of %s", stores).hasSize(3);
    }
  }

  @Test
  void replicasAreIsolatedByLocationLabels() {
    var cluster = twoStoresInEachOfThreeZones(20);
    cluster.configure(Map.of("location-labels", "zone,host"));
    cluster.run(A_WHILE);
    assertInThreeZones(cluster);
    assertThat(cluster.peers()).allSatisfy(count -> assertThat(count).isBetween(8, 12));
    cluster.assertConverged();
    cluster.kill(5).run(Duration.ofMinutes(50));
    assertInThreeZones(cluster);
    assertThat(cluster.peers().get(4)).as("on the dead store").isZero();
  }

  @Test
  void aReplicaStaysMissingRatherThanViolateTheIsolationLevel() {
    var cluster = new MultiRegionCluster(4, 5, 10);
    cluster.label(1, "zone=a").label(2, "zone=b").label(3, "zone=c").label(4, "zone=a");
    cluster.configure(Map.of("location-labels", "zone", "isolation-level", "zone"));
    cluster.kill(3).restartPd().run(Duration.ofMinutes(50));
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(stores -> assertThat(stores).doesNotContain(4L));
    cluster.configure(Map.of("isolation-level", ""));
    cluster.run(A_WHILE);
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(stores -> assertThat(stores).containsExactly(1L, 2L, 4L));
  }

  @Test
  void rulesPlaceVotersLearnersAndLeaders() {
    var cluster = new MultiRegionCluster(6, 10, 10);
    cluster.label(1, "disk=hdd").label(2, "disk=hdd").label(3, "disk=ssd");
    cluster.label(4, "disk=ssd").label(5, "disk=ssd").label(6, "engine=tiflash");
    cluster.run(A_WHILE);
    assertThat(cluster.peers().get(5)).as("only for rules that name its engine").isZero();
    change(
        cluster,
        draft -> {
          draft.remove(PlacementRule.DEFAULT);
          draft.put(rule("lead", PlacementRule.Role.LEADER, 1, "disk", "ssd"));
          draft.put(rule("more", PlacementRule.Role.FOLLOWER, 2, "disk", "ssd", "hdd"));
          draft.put(rule("read", PlacementRule.Role.LEARNER, 1, "engine", "tiflash"));
        });
    cluster.run(A_WHILE);
    for (var info : cluster.regions()) {
      assertThat(Objects.requireNonNull(info.leader()).store()).isBetween(3L, 5L);
      assertThat(info.voters()).hasSize(3);
      assertThat(info.learners()).extracting(Peer::store).containsExactly(6L);
    }
    cluster.assertConverged();
    cluster.restartPd().run(A_WHILE);
    assertThat(rules(cluster)).hasSize(3);
    PlacementRule standard =
        cluster.driver().withCoordinator(scheduling -> scheduling.settings().defaultRule());
    change(
        cluster,
        draft -> {
          draft.rules().forEach(rule -> draft.remove(rule.id()));
          draft.put(standard);
        });
    cluster.run(A_WHILE);
    assertThat(cluster.regions()).allSatisfy(info -> assertThat(info.region().peers()).hasSize(3));
  }

  @Test
  void leaderEvictionAlsoWorksUnderALeaderRule() {
    var cluster = new MultiRegionCluster(3, 10, 10);
    cluster.label(1, "disk=ssd").label(2, "disk=ssd").label(3, "disk=ssd");
    change(
        cluster,
        draft -> {
          draft.remove(PlacementRule.DEFAULT);
          draft.put(rule("lead", PlacementRule.Role.LEADER, 1, "disk", "ssd"));
          draft.put(rule("more", PlacementRule.Role.FOLLOWER, 2, "disk", "ssd"));
        });
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.schedulers().addStore("evict-leader-scheduler", 1);
          return scheduling;
        });
    cluster.run(A_WHILE);
    assertThat(cluster.leaders().getFirst()).isZero();
    cluster.assertConverged();
  }

  @Test
  void maxReplicasDoesNotChangeTheCountOfALeaderRule() {
    var cluster = new MultiRegionCluster(3, 3, 10);
    cluster.label(1, "disk=ssd").label(2, "disk=ssd").label(3, "disk=ssd");
    change(
        cluster,
        draft -> {
          draft.put(
              new PlacementRule(
                  PlacementRule.DEFAULT,
                  new PlacementRule.Priority(0, false),
                  KeyRange.ALL,
                  PlacementRule.Role.LEADER,
                  1,
                  List.of(),
                  PlacementRule.Location.NONE));
          draft.put(rule("more", PlacementRule.Role.FOLLOWER, 2, "disk", "ssd"));
        });
    cluster.configure(Map.of("max-replicas", "5"));
    cluster.restartPd().run(A_WHILE);
    assertThat(rules(cluster)).extracting(PlacementRule::count).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void aRegionWithoutAQuorumDoesNotBlockOtherRepairs() {
    var cluster = new MultiRegionCluster(5, 300, 10);
    cluster.run(Duration.ofHours(1));
    cluster.kill(4).kill(5).run(Duration.ofHours(1));
    var live =
        cluster.stores(Peer.Role.VOTER).stream()
            .map(stores -> stores.stream().filter(store -> store < 4).count())
            .toList();
    assertThat(live).containsOnly(1L, 3L);
  }

  @Test
  void invalidRulesAreRejectedAndTheOldOnesStay() {
    var cluster = new MultiRegionCluster(3, 3, 10);
    assertThatThrownBy(() -> change(cluster, draft -> draft.remove(PlacementRule.DEFAULT)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no replica that can lead");
    assertThatThrownBy(() ->
            change(
                cluster,
                draft -> {
                  draft.put(rule("a", PlacementRule.Role.LEADER, 1, "disk", "ssd"));
                  draft.put(rule("b", PlacementRule.Role.LEADER, 1, "disk", "ssd"));
                }))
        .hasMessageContaining("2 leaders");
    assertThat(rules(cluster)).extracting(PlacementRule::id).containsExactly(PlacementRule.DEFAULT);
  }

  @Test
  void aRegionIsSplitAtARuleBoundary() {
    var cluster = new MultiRegionCluster(4, 2, 10);
    var inside = Key.of("00000x");
    change(
        cluster,
        draft ->
            draft.put(
                new PlacementRule(
                    new PlacementRule.Id("test", "part"),
                    new PlacementRule.Priority(0, false),
                    new KeyRange(inside, Key.of("00001")),
                    PlacementRule.Role.VOTER,
                    1,
                    List.of(),
                    PlacementRule.Location.NONE)));
    cluster.run(Duration.ofMinutes(2));
    assertThat(cluster.splits).containsExactly(inside);
  }

  @Test
  void aRegionIsSplitAtALabelBoundary() {
    var cluster = new MultiRegionCluster(4, 2, 10);
    var inside = Key.of("00000x");
    var label = new LabelRule.Label("schedule", "deny", 0, Duration.ZERO);
    var range = new KeyRange(inside, Key.of("00001"));
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling
              .labels()
              .patch(List.of(), List.of(new LabelRule("t", 0, List.of(label), List.of(range))));
          return label;
        });
    cluster.run(Duration.ofMinutes(2));
    assertThat(cluster.splits).containsExactly(inside);
  }

  @Test
  void theRegionNearestToLosingItsQuorumComesFirst() {
    var broken = new RegionRepairQueue();
    broken.put(1, 1);
    broken.put(2, 0);
    broken.put(3, 1);
    broken.put(4, -1);
    broken.put(3, 0);
    broken.remove(4);
    assertThat(
            List.of(
                Objects.requireNonNull(broken.poll()),
                Objects.requireNonNull(broken.poll()),
                Objects.requireNonNull(broken.poll())))
        .containsExactly(2L, 3L, 1L);
    assertThat(broken.poll()).isNull();
  }

  @Test
  void locationLabelsMoveReplicasOffAHostThatHasTwoOfFourStores() {
    var cluster = new MultiRegionCluster(4, 12, 96);
    cluster.label(1, "zone=a", "host=h1").label(2, "zone=a", "host=h1");
    cluster.label(3, "zone=b", "host=h2").label(4, "zone=c", "host=h3");
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.stores(Peer.Role.VOTER))
        .anyMatch(stores -> stores.containsAll(List.of(1L, 2L)));

    cluster.configure(Map.of("location-labels", "zone,host")).run(Duration.ofMinutes(15));
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(stores -> assertThat(stores).hasSize(3).contains(3L, 4L));
    cluster.assertConverged();
  }

  @Test
  void locationLabelsMoveReplicasApartOnHostsWithoutZones() {
    var cluster = new MultiRegionCluster(4, 12, 96);
    cluster.label(1, "host=h1").label(2, "host=h1").label(3, "host=h2").label(4, "host=h3");
    cluster.configure(Map.of("location-labels", "zone,host")).run(Duration.ofMinutes(10));
    assertThat(cluster.stores(Peer.Role.VOTER))
        .allSatisfy(stores -> assertThat(stores).hasSize(3).contains(3L, 4L));
  }
}
