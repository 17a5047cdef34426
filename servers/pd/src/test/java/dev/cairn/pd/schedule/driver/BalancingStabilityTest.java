package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.HealthConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Schedulers neither undo their own moves nor balance a Region that has a dead replica.
@Tag("full")
final class BalancingStabilityTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration A_WHILE = Duration.ofMinutes(5);
  private static final Map<String, String> NO_BALANCING = limits(0);
  private static final Map<String, String> BALANCING = limits(4);

  private static Map<String, String> limits(int operators) {
    var limit = Integer.toString(operators);
    return Map.of(
        "leader-schedule-limit", limit,
        "region-schedule-limit", limit,
        "hot-region-schedule-limit", limit);
  }

  /// A cluster whose Regions have reported, and that has not been balanced yet.
  private static MultiRegionCluster unbalanced(int stores, int regions) {
    return new MultiRegionCluster(stores, regions, 10)
        .configure(NO_BALANCING)
        .run(Duration.ofSeconds(1));
  }

  private static List<Long> ids(MultiRegionCluster cluster) {
    return cluster.regions().stream().map(RegionInfo::id).toList();
  }

  @Test
  void aRegionFarAboveTheAverageSizeIsNotMovedBackAndForth() {
    var cluster = unbalanced(4, 12);
    cluster.resize(ids(cluster).getFirst(), 200).configure(BALANCING).run(A_WHILE);
    assertThat(cluster.peers().getLast()).isPositive();
    assertThat(cluster.moves.values()).containsOnly(1);
    cluster.assertConverged();
  }

  @Test
  void theLeaderOfALargeRegionIsNotMovedBackAndForth() {
    var cluster = unbalanced(3, 12).configure(Map.of("leader-schedule-policy", "size"));
    cluster.resize(ids(cluster).getFirst(), 200).configure(BALANCING).run(A_WHILE);
    assertThat(cluster.transfers.values()).containsOnly(1);
    cluster.assertConverged();
  }

  @Test
  void aToleranceBelowOneLeaderOrRegionConverges() {
    var cluster = unbalanced(4, 7).configure(Map.of("tolerant-size-ratio", "0.1"));
    cluster.configure(BALANCING).run(A_WHILE);
    assertThat(cluster.leaders()).allMatch(leaders -> leaders == 1 || leaders == 2);
    cluster.assertConverged();
  }

  @Test
  void aReplicaDoesNotReturnAtOnceWhenSizesFluctuate() {
    var cluster = unbalanced(4, 12).configure(BALANCING).run(MINUTE);
    var moved = List.copyOf(cluster.moves.keySet());
    for (int size : new int[] {40, 1, 40, 1}) {
      moved.subList(0, moved.size() / 2).forEach(id -> cluster.resize(id, size));
      moved.subList(moved.size() / 2, moved.size()).forEach(id -> cluster.resize(id, 41 - size));
      cluster.run(MINUTE);
    }
    // With four stores and three replicas, a second move can only be to the store just left.
    assertThat(cluster.moves.values()).containsOnly(1);
  }

  @Test
  void aHotLeaderDoesNotReturnAtOnceWhenLoadsFluctuate() {
    var cluster = unbalanced(3, 6).configure(BALANCING);
    var regions = cluster.regions();
    regions.forEach(info -> cluster.read(info, 60_000_000));
    cluster.run(A_WHILE);
    assertThat(cluster.leaders()).containsExactly(2, 2, 2);
    // All load is now on the Regions that moved to the second store.
    var onSecond = cluster.regions().stream().filter(info -> leaderStore(info) == 2).toList();
    regions.forEach(info -> cluster.read(info, 0));
    onSecond.forEach(info -> cluster.read(info, 60_000_000));
    cluster.run(Duration.ofMinutes(3));
    assertThat(onSecond)
        .extracting(info -> leaderStore(Objects.requireNonNull(cluster.driver().region(info.id()))))
        .containsExactlyInAnyOrder(2L, 3L);
  }

  private static long leaderStore(RegionInfo info) {
    return Objects.requireNonNull(info.leader()).store();
  }

  @Test
  void aChangeOfWeightsTakesEffectAtOnce() {
    var cluster = unbalanced(4, 12).configure(BALANCING).run(MINUTE);
    assertThat(cluster.peers().getLast()).isGreaterThan(6);
    cluster
        .driver()
        .withCluster(raft -> raft.stores().updateTuning(4, tuning -> tuning.withWeights(1, 0.1)));
    assertThat(cluster.run(MINUTE).peers().getLast()).isLessThan(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"balance", "hot", "shuffle"})
  void regionsWithAReplicaOnADisconnectedStoreAreNotBalanced(String kind) {
    var cluster = unbalanced(4, 30);
    if (kind.equals("hot")) {
      cluster.regions().forEach(info -> cluster.write(info, 60_000_000));
    } else if (kind.equals("shuffle")) {
      cluster.addScheduler("shuffle-leader-scheduler", Map.of());
      cluster.addScheduler("shuffle-region-scheduler", Map.of());
    }
    cluster.run(A_WHILE).killUnnoticedByLeaders(3).run(Duration.ofSeconds(30));
    cluster.configure(BALANCING).run(Duration.ofMinutes(4));
    assertThat(cluster.orders).isEmpty();
  }

  @Test
  void balancingWaitsWhileAReplicasStoreFailsItsHealthChecks() {
    var cluster = unbalanced(4, 30);
    var all = Set.of(1L, 2L, 3L, 4L);
    cluster.driver().recordHealthCheck(all, Set.of(1L, 2L, 4L), HealthConfig.DEFAULT);
    cluster.configure(BALANCING).run(Duration.ofSeconds(5));
    assertThat(cluster.orders).isEmpty();
    cluster.driver().recordHealthCheck(all, all, HealthConfig.DEFAULT);
    assertThat(cluster.run(Duration.ofSeconds(5)).orders).isNotEmpty();
  }
}
