package dev.cairn.dashboard;

import dev.cairn.dashboard.StoreStates.StoreState;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.health.StoreHealthStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A store as the dashboard shows it. The statistics are null until it reports them.
///
/// @param name empty if it has none
/// @param health [#UNHEALTHY] if it does not respond, [#SUSPECT] if it has any other problem
/// @param reasons why it is not healthy
/// @param heartbeatAgeMillis null if it has not contacted this PD leader
/// @param evicted why its leaders are evicted; null if they are not
/// @param notes what is worth knowing, but no fault of the store
/// @param disk equal for stores that share one; empty if unknown
record StoreJson(
    String id,
    String name,
    String address,
    String statusAddress,
    String version,
    List<StoreMeta.Label> labels,
    String state,
    String health,
    List<String> reasons,
    @Nullable Long slowScore,
    int leaders,
    int regions,
    @Nullable Long capacity,
    @Nullable Long available,
    @Nullable Long used,
    @Nullable Long heartbeatAgeMillis,
    @Nullable Long startTime,
    @Nullable String evicted,
    NodeReadiness readiness,
    List<String> notes,
    String cairnVersion,
    String disk) {
  static final String HEALTHY = "healthy";
  static final String SUSPECT = "suspect";
  static final String UNHEALTHY = "unhealthy";

  /// @param areLeadersMissing whether any store knows no leader for some Region. A store that does
  ///   not answer is then the likely cause, although its heartbeats are not overdue yet.
  static StoreJson of(
      StoreState store, NodeReadiness readiness, int leaders, boolean areLeadersMissing) {
    var info = store.info();
    var meta = info.meta();
    var stats = info.stats();
    var reasons = reasons(store, readiness, areLeadersMissing);
    boolean hasDisk = stats.capacity() > 0;
    boolean failed =
        (store.isDead() && !info.isInPlannedStop()) || store.checks() == StoreHealthStatus.OFFLINE;
    var healthIfResponding = reasons.isEmpty() ? HEALTHY : SUSPECT;
    return new StoreJson(
        Long.toUnsignedString(info.id()),
        meta.name(),
        meta.address(),
        meta.endpoints().status(),
        meta.build().version(),
        meta.labels(),
        info.condition().label(),
        failed ? UNHEALTHY : healthIfResponding,
        reasons,
        stats.slowScore() > 0 && !store.isDead() ? stats.slowScore() : null,
        leaders,
        store.totals().peers(),
        hasDisk ? stats.capacity() : null,
        hasDisk ? stats.available() : null,
        hasDisk ? stats.usedSize() : null,
        info.heartbeatSeen() ? info.millisSinceHeartbeat() : null,
        meta.startTimestamp() > 0 ? TimeUnit.SECONDS.toMillis(meta.startTimestamp()) : null,
        store.evicted(),
        readiness,
        failed ? List.of() : store.notes(),
        store.activity().getVersion(),
        store.activity().getDisk());
  }

  /// Whether its only problem is that it has not reported to this PD leader yet.
  boolean awaitsFirstReport() {
    return heartbeatAgeMillis == null
        && reasons.size() == 1
        && health.equals(SUSPECT)
        && !hasState(StoreInfo.Condition.TOMBSTONE);
  }

  /// Such as `Store 4 (s1)`.
  String describe() {
    return "Store " + StoreMeta.title(Long.parseUnsignedLong(id), name);
  }

  boolean hasState(StoreInfo.Condition condition) {
    return state.equals(condition.label());
  }

  private static List<String> reasons(
      StoreState store, NodeReadiness readiness, boolean areLeadersMissing) {
    var info = store.info();
    if (info.condition() == StoreInfo.Condition.TOMBSTONE) {
      return List.of("it was removed from the cluster");
    }
    if (info.isInPlannedStop()) {
      return List.of("it announced its shutdown, and is not back yet");
    }
    if (store.isDead()) {
      var silence =
          "it has sent no heartbeat for "
              + (info.heartbeatSeen() ? "" : "at least ")
              + Wording.duration(info.millisSinceHeartbeat());
      return store.repair() == null ? List.of(silence) : List.of(silence, store.repair());
    }
    var reasons = new ArrayList<>(store.checkReasons());
    var stats = info.stats();
    if (!info.heartbeatSeen()) {
      reasons.add("it has not reported to this PD leader yet");
    }
    if (stats.hasSlowDisk()) {
      reasons.add("its disk is slow (slow score " + stats.slowScore() + ")");
    }
    if (stats.isLowOnSpace()) {
      reasons.add("it is low on disk space");
    }
    if (!stats.damagedRegions().isEmpty()) {
      reasons.add(
          "it has corrupt data in " + Wording.count(stats.damagedRegions().size(), "Region"));
    }

    if (areLeadersMissing && readiness.ready() == null && readiness.checkedAt() != null) {
      reasons.add("it does not answer at its status address (" + readiness.error() + ")");
    }
    readiness.failures().forEach(check -> reasons.add("it is not ready (" + check + ")"));
    readiness.warnings().forEach(check -> reasons.add("it fails a check (" + check + ")"));
    return reasons;
  }
}
