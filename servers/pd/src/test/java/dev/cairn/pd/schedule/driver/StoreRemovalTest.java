package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.StoreChangeResult;
import dev.cairn.pd.cluster.StoreInfo.Condition;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.rule.LabelConstraint;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.PlacementRule.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A store's removal finishes, is refused, or says why it cannot finish.
final class StoreRemovalTest {
  private static final Duration A_CHECK = Duration.ofSeconds(11);

  /// Four Regions on the stores 1, 2 and 3; store 4 is empty.
  private final MultiRegionCluster cluster =
      new MultiRegionCluster(4, 4, 1024)
          .configure(Map.of("region-schedule-limit", "0"))
          .run(Duration.ofSeconds(1));

  private StoreChangeResult remove(long store, boolean force) {
    return cluster.driver().withCoordinator(s -> s.removals().remove(store, force));
  }

  private Condition condition(long store) {
    return Objects.requireNonNull(cluster.driver().store(store)).condition();
  }

  private @Nullable String obstacle(long store) {
    return cluster.driver().removalObstacle(store);
  }

  private void assertRefused(long store, String... texts) {
    var result = remove(store, false);
    assertThat(result).isInstanceOf(StoreChangeResult.Refused.class);
    assertThat(((StoreChangeResult.Refused) result).message()).contains(texts);
    assertThat(condition(store)).isEqualTo(Condition.UP);
  }

  private void assertRemoved(long store) {
    assertThat(remove(store, false)).isInstanceOf(StoreChangeResult.Done.class);
    assertThat(cluster.run(Duration.ofSeconds(1)).driver().removalObstacle(store)).isNull();
    cluster.run(Duration.ofMinutes(2));
    assertThat(condition(store)).isEqualTo(Condition.TOMBSTONE);
  }

  private void isolateZones() {
    cluster.label(1, "zone=a").label(2, "zone=b").label(3, "zone=c").label(4, "zone=a");
    cluster.configure(Map.of("location-labels", "zone", "isolation-level", "zone"));
  }

  private void addSsdRule(Role role, KeyRange range) {
    var rule =
        new PlacementRule(
            new PlacementRule.Id("app", "ssd"),
            new PlacementRule.Priority(0, false),
            range,
            role,
            1,
            List.of(new LabelConstraint("disk", LabelConstraint.Op.IN, List.of("ssd"))),
            PlacementRule.Location.NONE);
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.rules().update(draft -> draft.put(rule));
          return rule;
        });
  }

  @Test
  void theLastStoreOfAnIsolatedZoneIsNotRemoved() {
    isolateZones();
    assertRefused(3, "store 3 cannot be removed", "pd/default", "isolation level 'zone'");
    assertRemoved(1);
  }

  @Test
  void theLastStoreThatARuleMatchesIsNotRemoved() {
    cluster.label(4, "disk=ssd");
    addSsdRule(Role.LEARNER, new KeyRange(Key.of("00002"), Key.of("00003")));
    cluster.run(Duration.ofMinutes(1)).addStore();
    assertRefused(4, "app/ssd", "disk in ssd");
    cluster.label(5, "disk=ssd");
    assertRemoved(4);
  }

  @Test
  void rulesThatTogetherNeedAllStoresPreventARemoval() {
    cluster.label(4, "disk=ssd");
    addSsdRule(Role.VOTER, KeyRange.ALL);
    cluster.run(Duration.ofMinutes(1));
    assertRefused(2, "no other store is left");
  }

  @Test
  void anUnmetRuleThatDoesNotConcernTheStoreIsNoObstacle() {
    addSsdRule(Role.LEARNER, KeyRange.ALL);
    assertRemoved(3);
  }

  @Test
  void aStoreThatIsReservedForOtherRulesDoesNotCount() {
    cluster.label(4, "engine=tiflash");
    assertRefused(3, "pd/default", "label constraints");
  }

  @Test
  void aStoreIsNotRemovedWithoutSpaceForItsReplicas() {
    cluster.disk(4, 100, 4).run(A_CHECK);
    assertRefused(3, "[4] are low on disk space");
    cluster.withSeparateDisks(100, 50).disk(4, 100, 7).run(A_CHECK);
    assertRefused(3, "about 4096 MiB", "space for 2048 MiB");
    cluster.disk(4, 100, 10).run(A_CHECK);
    assertRemoved(3);
  }

  @Test
  void aForcedRemovalSaysWhyItCannotFinishAlsoUnderANewPdLeader() {
    isolateZones();
    assertThat(remove(3, true)).isInstanceOf(StoreChangeResult.Done.class);
    cluster.run(A_CHECK);
    assertThat(obstacle(3)).contains("isolation level 'zone'");
    cluster.restartPd().run(A_CHECK);
    assertThat(obstacle(3)).contains("isolation level 'zone'");
    cluster.label(cluster.addStore(), "zone=c").run(A_CHECK);
    assertThat(obstacle(3)).isNull();
    cluster.run(Duration.ofMinutes(1));
    assertThat(condition(3)).isEqualTo(Condition.TOMBSTONE);
  }

  @Test
  void aRemovalWhoseOnlyTargetDiesSaysSo() {
    cluster.holdSnapshots(true);
    assertThat(remove(3, false)).isInstanceOf(StoreChangeResult.Done.class);
    cluster.run(A_CHECK);
    assertThat(obstacle(3)).isNull();
    cluster.kill(4).run(Duration.ofSeconds(40));
    assertThat(obstacle(3)).contains("[4] are disconnected");
  }

  @Test
  void aRemovalSaysWhenPdDoesNotRepairReplicas() {
    cluster.configure(Map.of("replica-schedule-limit", "0"));
    assertThat(remove(3, false)).isInstanceOf(StoreChangeResult.Done.class);
    cluster.run(A_CHECK);
    assertThat(obstacle(3)).contains("replica-schedule-limit is 0");
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.pauses().pause(CheckerType.RULE, Duration.ofHours(1));
          return cluster;
        });
    cluster.configure(Map.of("replica-schedule-limit", "4")).run(A_CHECK);
    assertThat(obstacle(3)).contains("rule checker is paused");
  }

  @Test
  void aRemovalSaysWhenARegionHasNoQuorum() {
    cluster.kill(2).kill(3).run(Duration.ofSeconds(30));
    assertThat(remove(3, true)).isInstanceOf(StoreChangeResult.Done.class);
    cluster.run(A_CHECK);
    assertThat(obstacle(3)).contains("has no quorum");
  }
}
