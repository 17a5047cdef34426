package dev.cairn.pd.health;

import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.config.HealthConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives each store's health from consecutive health checks.
///
/// | state | check passes | check fails |
/// |---|---|---|
/// | healthy | – | suspect |
/// | suspect | healthy | offline after `threshold` in a row |
/// | offline | healthy after `threshold` in a row | – |
///
/// The delayed recovery keeps an overloaded store from immediately getting back the load that made
/// it fail. A store that fails again and again waits longer still for leaders ([RepeatedOutages]).
///
/// If at least half of several stores fail the same check, PD itself was probably partitioned or
/// paused, and the failures are ignored. One of two stores is therefore never marked offline; the
/// other could not take over anyway.
///
/// A store that was shut down on purpose stays suspect instead of becoming offline.
///
/// An overloaded store (see [dev.cairn.pd.config.Trigger]) is suspect too, but never offline,
/// because moving its leaders would overload the others. If at least half of the stores are
/// overloaded, the whole cluster is busy; this is reported but does not affect scheduling.
///
/// Not thread-safe.
public final class StoreHealthTracker {
  private static final Logger log = LoggerFactory.getLogger(StoreHealthTracker.class);

  private final Map<Long, CheckState> states = new HashMap<>();
  private final OverloadDetector overloadDetector = new OverloadDetector();
  private final RepeatedOutages outages = new RepeatedOutages();
  private Set<Long> checkedStores = Set.of();
  private Set<Long> overloaded = Set.of();
  private Set<Long> plannedStops = Set.of();
  private long checkedMillis;
  private HealthConfig config = HealthConfig.DEFAULT;

  /// @param streak the number of consecutive checks that point away from healthy (if suspect) or
  ///   offline (if offline)
  private record CheckState(StoreHealthStatus health, int streak) {
    private static final CheckState HEALTHY = new CheckState(StoreHealthStatus.HEALTHY, 0);
  }

  /// Sets the stores that have announced their shutdown.
  public void setPlannedStops(Set<Long> stores) {
    plannedStops = Set.copyOf(stores);
  }

  /// Forgets the outages of a store that announces its shutdown, which may be the repair.
  public void onStopping(long store) {
    outages.forget(store);
  }

  /// Records one round of health checks.
  ///
  /// @param all the stores that were checked; the state of any other is dropped
  /// @param passed the stores that responded and have a recent heartbeat
  /// @param loads the loads that the stores reported
  /// @param nowMillis from a monotonic clock
  public void recordChecks(
      Set<Long> all,
      Set<Long> passed,
      Map<Long, StoreLoad> loads,
      HealthConfig config,
      long nowMillis) {
    this.config = config;
    this.checkedStores = Set.copyOf(all);
    this.checkedMillis = nowMillis;
    overloadDetector.retainStores(all);
    loads.forEach((store, load) -> overloadDetector.recordLoad(store, load, config, nowMillis));
    overloaded =
        all.stream()
            .filter(store -> !overloadDetector.reasons(store, config, nowMillis).isEmpty())
            .collect(Collectors.toUnmodifiableSet());
    states.keySet().retainAll(all);
    outages.forgetStableStores(nowMillis);
    passed.forEach(this::onCheckPassed);
    var failed = all.stream().filter(store -> !passed.contains(store)).toList();
    if (all.size() == 1 || failed.size() * 2 < all.size()) {
      failed.forEach(this::onCheckFailed);
    }
  }

  private void onCheckPassed(long store) {
    var before = states.getOrDefault(store, CheckState.HEALTHY);
    int consecutive = before.streak + 1;
    if (before.health == StoreHealthStatus.OFFLINE && consecutive < config.threshold()) {
      states.put(store, new CheckState(StoreHealthStatus.OFFLINE, consecutive));
      return;
    }
    states.remove(store);
    if (before.health == StoreHealthStatus.OFFLINE) {
      log.atInfo().addKeyValue("store", store).log("store is healthy again");
    }
  }

  private void onCheckFailed(long store) {
    var before = states.getOrDefault(store, CheckState.HEALTHY);
    if (!plannedStops.contains(store)) {
      outages.onCheckFailed(store, before.health == StoreHealthStatus.HEALTHY, checkedMillis);
    }
    if (before.health == StoreHealthStatus.OFFLINE) {
      states.put(store, new CheckState(StoreHealthStatus.OFFLINE, 0));
      return;
    }
    if (plannedStops.contains(store)) {
      states.put(store, new CheckState(StoreHealthStatus.SUSPECT, 0));
      return;
    }
    int consecutive = before.streak + 1;
    boolean thresholdReached = consecutive >= config.threshold();
    states.put(
        store,
        thresholdReached
            ? new CheckState(StoreHealthStatus.OFFLINE, 0)
            : new CheckState(StoreHealthStatus.SUSPECT, consecutive));
    if (thresholdReached) {
      log.atWarn()
          .addKeyValue("store", store)
          .addKeyValue("missed_probes", consecutive)
          .log(
              "store failed its health checks or sends no heartbeats; it gets no leaders until it"
                  + " recovers; check its process and its network");
    }
  }

  /// The store's health; healthy if it has not been checked.
  public StoreHealthStatus healthOf(long store) {
    var counted = states.getOrDefault(store, CheckState.HEALTHY).health;
    return counted == StoreHealthStatus.HEALTHY && overloaded.contains(store)
        ? StoreHealthStatus.SUSPECT
        : counted;
  }

  /// The reasons why the store is not healthy.
  public List<String> reasons(long store) {
    var out = new ArrayList<String>();
    var state = states.getOrDefault(store, CheckState.HEALTHY);
    if (state.health == StoreHealthStatus.OFFLINE) {
      out.add("it does not respond to health checks, or sends no heartbeats");
    } else if (state.health == StoreHealthStatus.SUSPECT) {
      out.add(
          state.streak == 0
              ? "it was shut down"
              : "it has failed %d health checks in a row".formatted(state.streak));
    }
    out.addAll(overloadDetector.reasons(store, config, checkedMillis));
    return out;
  }

  /// Those of the [#reasons] that only say that the store's machine is busy.
  public List<String> cpuReasons(long store) {
    return overloadDetector.cpuReasons(store, config, checkedMillis);
  }

  /// Whether balancing must give the store no leaders, because it has failed repeatedly.
  public boolean delaysLeaders(long store) {
    return config.enableFailover() && outages.delaysLeaders(store, checkedMillis);
  }

  /// The explanation of [#delaysLeaders], if that holds.
  public Optional<String> leaderDelay(long store) {
    return delaysLeaders(store)
        ? Optional.of(outages.describe(store, checkedMillis))
        : Optional.empty();
  }

  /// Whether the store may receive leaders and replicas.
  public boolean isTrusted(long store) {
    if (!config.enableFailover()) {
      return true;
    }
    boolean loadAcceptable =
        !overloaded.contains(store) || overloaded.size() * 2 >= checkedStores.size();
    return loadAcceptable && passesChecks(store);
  }

  /// Whether the store responds, however loaded it is. True if health does not affect scheduling.
  public boolean passesChecks(long store) {
    return !config.enableFailover()
        || states.getOrDefault(store, CheckState.HEALTHY).health == StoreHealthStatus.HEALTHY;
  }

  /// The stores whose leaders must be evicted.
  public List<Long> offlineStores() {
    return config.enableFailover()
        ? states.keySet().stream()
            .filter(store -> healthOf(store) == StoreHealthStatus.OFFLINE)
            .sorted()
            .toList()
        : List.of();
  }
}
