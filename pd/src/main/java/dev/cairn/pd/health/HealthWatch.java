package dev.cairn.pd.health;

import dev.cairn.pd.cluster.StoreLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
/// it fail.
///
/// If at least half of several stores fail the same check, PD itself was probably partitioned or
/// paused, and the failures are ignored. One of two stores is therefore never marked offline; the
/// other could not take over anyway.
///
/// An overloaded store (see [Trigger]) is suspect too, but never offline, because moving its
/// leaders would overload the others. If at least half of the stores are overloaded, the whole
/// cluster is busy; this is reported but does not affect scheduling.
///
/// Not thread-safe.
public final class HealthWatch {
  private static final Logger log = LoggerFactory.getLogger(HealthWatch.class);

  private final Map<Long, Count> counts = new HashMap<>();
  private final Strain strain = new Strain();
  private Set<Long> looked = Set.of();
  private Set<Long> strained = Set.of();
  private long lookedMillis;
  private HealthConfig config = HealthConfig.DEFAULT;

  /// @param contrary the number of consecutive checks that point away from healthy (if suspect) or
  ///   offline (if offline)
  private record Count(Health health, int contrary) {
    private static final Count HEALTHY = new Count(Health.HEALTHY, 0);
  }

  /// Records one round of health checks.
  ///
  /// @param all the stores that were checked; the state of any other is dropped
  /// @param well the stores that responded and have a recent heartbeat
  /// @param loads the loads that the stores reported
  /// @param nowMillis from a monotonic clock
  public void looked(
      Set<Long> all,
      Set<Long> well,
      Map<Long, StoreLoad> loads,
      HealthConfig config,
      long nowMillis) {
    this.config = config;
    this.looked = Set.copyOf(all);
    this.lookedMillis = nowMillis;
    strain.keepOnly(all);
    loads.forEach((store, load) -> strain.saw(store, load, config, nowMillis));
    strained =
        all.stream()
            .filter(store -> !strain.reasons(store, config, nowMillis).isEmpty())
            .collect(Collectors.toUnmodifiableSet());
    counts.keySet().retainAll(all);
    well.forEach(this::found);
    var absent = all.stream().filter(store -> !well.contains(store)).toList();
    if (all.size() == 1 || absent.size() * 2 < all.size()) {
      absent.forEach(this::missed);
    }
  }

  private void found(long store) {
    var before = counts.getOrDefault(store, Count.HEALTHY);
    int times = before.contrary + 1;
    if (before.health == Health.OFFLINE && times < config.threshold()) {
      counts.put(store, new Count(Health.OFFLINE, times));
      return;
    }
    counts.remove(store);
    if (before.health == Health.OFFLINE) {
      log.atInfo().addKeyValue("store", store).log("store is healthy again");
    }
  }

  private void missed(long store) {
    var before = counts.getOrDefault(store, Count.HEALTHY);
    if (before.health == Health.OFFLINE) {
      counts.put(store, new Count(Health.OFFLINE, 0));
      return;
    }
    int times = before.contrary + 1;
    boolean enough = times >= config.threshold();
    counts.put(store, enough ? new Count(Health.OFFLINE, 0) : new Count(Health.SUSPECT, times));
    if (enough) {
      log.atWarn()
          .addKeyValue("store", store)
          .addKeyValue("missed_looks", times)
          .log(
              "store failed its health checks or sends no heartbeats; it gets no leaders until it recovers;"
                  + " check its process and its network");
    }
  }

  /// The store's health; healthy if it has not been checked.
  public Health of(long store) {
    var counted = counts.getOrDefault(store, Count.HEALTHY).health;
    return counted == Health.HEALTHY && strained.contains(store) ? Health.SUSPECT : counted;
  }

  /// The reasons why the store is not healthy.
  public List<String> reasons(long store) {
    var out = new ArrayList<String>();
    var count = counts.getOrDefault(store, Count.HEALTHY);
    if (count.health == Health.OFFLINE) {
      out.add("it does not respond to health checks, or sends no heartbeats");
    } else if (count.health == Health.SUSPECT) {
      out.add("it has failed %d health checks in a row".formatted(count.contrary));
    }
    out.addAll(strain.reasons(store, config, lookedMillis));
    return out;
  }

  /// Whether the store may receive leaders and replicas.
  public boolean isTrusted(long store) {
    if (!config.enableFailover()) {
      return true;
    }
    boolean isCalm = !strained.contains(store) || strained.size() * 2 >= looked.size();
    return isCalm && counts.getOrDefault(store, Count.HEALTHY).health == Health.HEALTHY;
  }

  /// The stores whose leaders must be evicted.
  public List<Long> offline() {
    return config.enableFailover()
        ? counts.keySet().stream().filter(store -> of(store) == Health.OFFLINE).sorted().toList()
        : List.of();
  }
}
