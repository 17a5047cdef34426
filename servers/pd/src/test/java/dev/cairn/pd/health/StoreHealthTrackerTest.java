package dev.cairn.pd.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.Trigger;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class StoreHealthTrackerTest {
  private static final Set<Long> ALL = Set.of(1L, 2L, 3L, 4L);
  private static final Set<Long> WITHOUT_4 = Set.of(1L, 2L, 3L);

  private final StoreHealthTracker watch = new StoreHealthTracker();

  @Test
  void oneFailedCheckMakesAStoreSuspectButNotOffline() {
    check(WITHOUT_4);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.SUSPECT);
    check(ALL);
    check(WITHOUT_4);
    check(WITHOUT_4);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.SUSPECT);
    assertThat(watch.healthOf(1)).isEqualTo(StoreHealthStatus.HEALTHY);
  }

  @Test
  void consecutiveFailuresMakeAStoreOfflineUntilItPassesAsManyChecks() {
    check(WITHOUT_4);
    check(WITHOUT_4);
    check(WITHOUT_4);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.OFFLINE);
    check(ALL);
    check(ALL);
    check(WITHOUT_4);
    check(ALL);
    check(ALL);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.OFFLINE);
    check(ALL);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.HEALTHY);
  }

  @Test
  void failuresAreIgnoredWhenPdItselfIsPartitioned() {
    for (int i = 0; i < 10; i++) {
      check(Set.of(1L, 2L));
      check(Set.of());
    }
    assertThat(ALL).allMatch(store -> watch.healthOf(store) == StoreHealthStatus.HEALTHY);
  }

  @Test
  void aPassedCheckCountsWhileManyOthersFail() {
    check(WITHOUT_4);
    check(Set.of(4L));
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.HEALTHY);
  }

  private void load(long seconds, Map<Long, StoreLoad> loads) {
    watch.recordChecks(ALL, ALL, loads, HealthConfig.DEFAULT, seconds * 1_000);
  }

  @Test
  void aStoreUnderSustainedOverloadIsSuspectWithAReason() {
    var slow = Map.of(4L, new StoreLoad(50, 50, 700));
    load(100, slow);
    load(105, slow);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.HEALTHY);
    load(110, slow);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.SUSPECT);
    assertThat(watch.reasons(4)).containsExactly("writes take more than 500 ms, for 10 s");
    assertThat(watch.isTrusted(4)).isFalse();
    assertThat(watch.offlineStores()).isEmpty();
    load(115, Map.of(4L, new StoreLoad(50, 50, 20)));
    assertThat(watch.isTrusted(4)).isTrue();
    assertThat(watch.reasons(4)).isEmpty();
  }

  @Test
  void clusterWideOverloadDoesNotAffectScheduling() {
    var busy = new StoreLoad(99, 99, 0);
    for (int seconds = 1; seconds < 100; seconds += 5) {
      load(seconds, Map.of(1L, busy, 2L, busy));
    }
    assertThat(watch.healthOf(1)).isEqualTo(StoreHealthStatus.SUSPECT);
    assertThat(watch.reasons(1)).hasSize(2);
    assertThat(watch.isTrusted(1)).isTrue();
  }

  @Test
  void aTriggerCanBeDisabled() {
    var off = new Trigger(false, 95, Duration.ZERO);
    var base = HealthConfig.DEFAULT;
    var config =
        new HealthConfig(
            base.interval(),
            base.timeout(),
            base.threshold(),
            base.leaseTtl(),
            true,
            off,
            off,
            off);
    watch.recordChecks(ALL, ALL, Map.of(4L, new StoreLoad(99, 99, 9_999)), config, 1);
    assertThat(watch.healthOf(4)).isEqualTo(StoreHealthStatus.HEALTHY);
  }

  private void check(Set<Long> passed) {
    watch.recordChecks(ALL, passed, Map.of(), HealthConfig.DEFAULT, 0);
  }
}
