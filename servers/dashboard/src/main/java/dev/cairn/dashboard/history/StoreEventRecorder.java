package dev.cairn.dashboard.history;

import dev.cairn.dashboard.history.Event.Kind;
import dev.cairn.dashboard.history.Event.Severity;
import dev.cairn.dashboard.history.Recovery.Cause;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreInfo.Condition;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares each store with its state at the previous check, and records the differences as events.
/// A store has failed when it is offline by its health checks or its heartbeats are overdue, unless
/// it was shut down a short time ago.
///
/// Thread: the history loop.
final class StoreEventRecorder {
  /// How long a restarted store may take to win the elections that no other store could win.
  private static final long RESTART_MILLIS = Duration.ofSeconds(30).toMillis();

  private final History history;
  private final PlacementDriver driver;
  private final RecoveryRecorder recoveries;
  private final Map<Long, Known> stores = new HashMap<>();
  private long previousCheck;
  private long now;
  private long lastEventId;

  private static final class Known {
    private final Set<EvictionCause> evictions = EnumSet.noneOf(EvictionCause.class);
    private @Nullable StoreInfo info;
    private boolean failed;
    private long restartTime;
  }

  /// Takes the failures and evictions that are already recorded from the history.
  StoreEventRecorder(
      History history, PlacementDriver driver, RecoveryRecorder recoveries, long startTime) {
    this.history = history;
    this.driver = driver;
    this.recoveries = recoveries;
    this.now = startTime;
    history.between(HistoryTable.EVENTS, Event.class, 0, Long.MAX_VALUE).forEach(this::replay);
    driver.stores().forEach(store -> known(store.id()).info = store);
  }

  private void replay(Event event) {
    var known = known(event.store());
    var causes =
        Arrays.stream(EvictionCause.values()).filter(cause -> cause.name().equals(event.cause()));
    switch (event.kind()) {
      case STORE_FAILED -> known.failed = true;
      case STORE_RECOVERED -> known.failed = false;
      case EVICTION_STARTED -> causes.forEach(known.evictions::add);
      case EVICTION_ENDED -> causes.forEach(known.evictions::remove);
      case STORE_STATE, LEADERS_MOVED, PD_LEADER -> {}
    }
  }

  private Known known(long store) {
    return stores.computeIfAbsent(store, _ -> new Known());
  }

  void check(long time) {
    previousCheck = now;
    now = time;
    var current = driver.stores();
    stores.keySet().retainAll(current.stream().map(StoreInfo::id).collect(Collectors.toSet()));
    for (var store : current) {
      var known = known(store.id());
      checkState(store, known);
      if (store.condition() != Condition.TOMBSTONE) {
        checkFailure(store, known);
        checkEvictions(store, known);
      }
      known.info = store;
    }
  }

  /// Whether the recovery's store is still failed or evicted, or its Region lacks a majority.
  boolean causeLasts(Recovery recovery) {
    var known = stores.get(recovery.from());
    var region = driver.region(recovery.region());
    return known != null
        && switch (recovery.cause()) {
          case STORE_FAILURE ->
              isOut(recovery.from())
                  || (region != null && !region.region().hasQuorumWithout(this::isOut));
          case EVICTION -> !known.evictions.isEmpty();
        };
  }

  private boolean isOut(long store) {
    var known = stores.get(store);
    return known != null && (known.failed || now - known.restartTime < RESTART_MILLIS);
  }

  private boolean hasFailed(long store) {
    var known = stores.get(store);
    return known != null && known.failed;
  }

  private void checkState(StoreInfo store, Known known) {
    var before = known.info;
    if (before == null) {
      add(store, Kind.STORE_STATE, Severity.INFO, "joined the cluster", 0);
      return;
    }
    if (store.meta().startTimestamp() != before.meta().startTimestamp()) {
      // A quick restart ends before PD declares a failure, but its Regions still need elections.
      known.restartTime = now;
      long lastHeartbeat = previousCheck - before.millisSinceHeartbeat();
      boolean unnoticed = !known.failed && before.heartbeatSeen() && !before.isInPlannedStop();
      int omitted =
          unnoticed ? recoveries.start(store.id(), Cause.STORE_FAILURE, lastHeartbeat) : 0;
      add(store, Kind.STORE_STATE, Severity.INFO, "restarted", omitted);
    }
    if (store.stats().stopping() && !before.stats().stopping()) {
      add(store, Kind.STORE_STATE, Severity.INFO, "is shutting down", 0);
    }
    if (store.condition() != before.condition()) {
      onConditionChanged(store, before.condition());
    }
  }

  private void onConditionChanged(StoreInfo store, Condition before) {
    var text =
        switch (store.condition()) {
          case DOWN -> "is Down: its replicas are being replaced";
          case OFFLINE -> "is Offline: it is being removed";
          case TOMBSTONE -> "is Tombstone: it has been removed";
          // Lost and resumed heartbeats are recorded as a failure and a recovery.
          case UP, DISCONNECTED -> before == Condition.OFFLINE ? "is no longer being removed" : "";
        };
    if (!text.isEmpty()) {
      var severity = store.condition() == Condition.DOWN ? Severity.CRITICAL : Severity.INFO;
      add(store, Kind.STORE_STATE, severity, text, 0);
    }
  }

  private void checkFailure(StoreInfo store, Known known) {
    long silentMillis = store.millisSinceHeartbeat();
    boolean offline = driver.health(store.id()) == StoreHealthStatus.OFFLINE;
    boolean isSilent = silentMillis >= StoresInfo.DISCONNECTED_AFTER.toMillis();
    boolean failed = offline || (isSilent && !store.isInPlannedStop());
    if (failed && !known.failed) {
      known.failed = true;
      int omitted =
          recoveries.start(store.id(), Cause.STORE_FAILURE, now - silentMillis)
              + recoveries.startWithoutQuorum(this::hasFailed, now - silentMillis);
      var text =
          store.heartbeatSeen()
              ? "failed: %sits last heartbeat was %d s ago"
                  .formatted(offline ? "it failed its health checks; " : "", silentMillis / 1000)
              : "failed: it has sent no heartbeat to this PD leader";
      add(store, Kind.STORE_FAILED, Severity.CRITICAL, text, omitted);
    } else if (!failed && known.failed && store.heartbeatSeen()) {
      known.failed = false;
      add(store, Kind.STORE_RECOVERED, Severity.INFO, "recovered", 0);
    }
  }

  private void checkEvictions(StoreInfo store, Known known) {
    var causes = EvictionCause.of(driver, store.id());
    for (var cause : EvictionCause.values()) {
      // A new PD leader does not know the results of earlier health checks.
      boolean unknown = cause == EvictionCause.FAILED && known.failed;
      if (causes.contains(cause) && known.evictions.add(cause)) {
        onEvictionStarted(store.id(), cause);
      } else if (!causes.contains(cause) && !unknown && known.evictions.remove(cause)) {
        var text =
            "Store %s is no longer evicted (%s)".formatted(store.meta().title(), cause.summary());
        put(Kind.EVICTION_ENDED, Severity.INFO, store.id(), cause.name(), text, 0);
      }
    }
  }

  private void onEvictionStarted(long store, EvictionCause cause) {
    int omitted =
        cause == EvictionCause.FAILED ? 0 : recoveries.start(store, Cause.EVICTION, previousCheck);
    var text =
        "Evicting the leaders of store %s: %s".formatted(driver.storeTitle(store), cause.reason());
    var severity = cause == EvictionCause.STOPPING ? Severity.INFO : Severity.WARNING;
    put(Kind.EVICTION_STARTED, severity, store, cause.name(), text, omitted);
  }

  private void add(StoreInfo store, Kind kind, Severity severity, String what, int omitted) {
    var name = store.meta().name().isEmpty() ? "" : store.meta().name() + ", ";
    var text = "Store %d (%s%s) %s".formatted(store.id(), name, store.meta().address(), what);
    put(kind, severity, store.id(), "", text, omitted);
  }

  private void put(
      Kind kind, Severity severity, long store, String cause, String text, int omitted) {
    history.put(
        HistoryTable.EVENTS,
        new Event(now, ++lastEventId, kind, severity, store, cause, text, omitted));
  }
}
