package dev.cairn.dashboard;

import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.SchedulingCoordinator;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.cairnpb.StoreActivity;
import org.jspecify.annotations.Nullable;

/// Reads what PD knows about each store. Thread-safe.
final class StoreStates {
  private static final Map<SchedulerType, String> EVICTIONS =
      new EnumMap<>(
          Map.of(
              SchedulerType.EVICT_LEADER, "requested by an administrator",
              SchedulerType.EVICT_SLOW_STORE, "slow disk",
              SchedulerType.EVICT_STOPPING_STORE, "shutting down"));

  private final PlacementDriver driver;
  private final long silenceMillisMax;
  private final StoreActivities activities;

  /// @param isDead whether the store was removed or its heartbeats have stopped. Unlike `checks`,
  ///   this also holds when most stores fail at once.
  /// @param checks the result of PD's health checks
  /// @param evicted why the store's leaders are evicted; null if they are not
  /// @param repair how far its replicas are rebuilt; null unless PD is replacing them
  record StoreState(
      StoreInfo info,
      boolean isDead,
      StoreHealthStatus checks,
      List<String> checkReasons,
      RegionsInfo.StoreTotals totals,
      @Nullable String evicted,
      List<String> notes,
      @Nullable String repair,
      StoreActivity activity) {}

  StoreStates(PlacementDriver driver, HealthConfig health, StoreActivities activities) {
    this.activities = activities;
    this.driver = driver;
    this.silenceMillisMax = StoresInfo.silenceMax(health).toMillis();
  }

  /// All stores including tombstones, ordered by id.
  List<StoreState> all() {
    return driver.inspect(
        scheduling -> driver.stores().stream().map(store -> state(store, scheduling)).toList());
  }

  /// The ids of the stores that are not dead.
  Set<Long> liveIds() {
    return driver.stores().stream()
        .filter(store -> !isDead(store))
        .map(StoreInfo::id)
        .collect(Collectors.toUnmodifiableSet());
  }

  private boolean isDead(StoreInfo store) {
    return store.condition() == StoreInfo.Condition.TOMBSTONE
        || store.millisSinceHeartbeat() > silenceMillisMax;
  }

  private StoreState state(StoreInfo store, SchedulingCoordinator scheduling) {
    return new StoreState(
        store,
        isDead(store),
        scheduling.health().healthOf(store.id()),
        reasons(store.id(), scheduling),
        driver.storeTotals(store.id()),
        eviction(store.id(), scheduling),
        notes(store.id(), scheduling),
        scheduling.repairs().describe(store.id()).orElse(null),
        activities.latest(store.id()));
  }

  /// A busy machine is no fault of the store: other processes may be using it.
  private static List<String> notes(long store, SchedulingCoordinator scheduling) {
    var health = scheduling.health();
    var effect = health.isTrusted(store) ? "" : ", so PD gives it no more leaders or replicas";
    var busy = health.cpuReasons(store).stream().map(reason -> reason + effect);
    return Stream.concat(busy, health.leaderDelay(store).stream()).toList();
  }

  private List<String> reasons(long store, SchedulingCoordinator scheduling) {
    var reasons = new ArrayList<>(scheduling.health().reasons(store));
    reasons.removeAll(scheduling.health().cpuReasons(store));
    var formatProblem = driver.formatProblem(store);
    if (formatProblem != null) {
      reasons.add(formatProblem);
    }
    var obstacle = driver.removalObstacle(store);
    if (obstacle != null) {
      reasons.add("its removal cannot finish: " + obstacle);
    }
    return reasons;
  }

  private static @Nullable String eviction(long store, SchedulingCoordinator scheduling) {
    for (var eviction : EVICTIONS.entrySet()) {
      var scheduler = scheduling.schedulers().get(eviction.getKey().text());
      if (scheduler != null && scheduler.blocksLeaderTransferIn(store)) {
        return eviction.getValue();
      }
    }
    return scheduling.health().offlineStores().contains(store) ? "failed health checks" : null;
  }
}
