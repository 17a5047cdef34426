package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreChangeResult;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.checker.RemovalChecker;
import dev.cairn.pd.schedule.operator.Operator;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Refuses the removal of a store whose replicas have nowhere to go, and explains an accepted
/// removal that cannot finish. Not thread-safe.
public final class StoreRemovals {
  private static final Logger log = LoggerFactory.getLogger(StoreRemovals.class);

  /// A check visits all Regions of the store.
  private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long REMINDER_NANOS = Duration.ofMinutes(10).toNanos();

  private final SchedulingCoordinator coordinator;
  private final RaftCluster cluster;
  private final Clock clock;
  private final Map<Long, Status> offline = new HashMap<>();

  private record Status(@Nullable String obstacle, long checkedNanos, long loggedNanos) {}

  /// Must not call `coordinator`, which is still being constructed.
  StoreRemovals(SchedulingCoordinator coordinator, RaftCluster cluster, Clock clock) {
    this.coordinator = coordinator;
    this.cluster = cluster;
    this.clock = clock;
  }

  /// Starts removing a store. With `force`, its data is treated as lost and nothing is checked.
  public StoreChangeResult remove(long id, boolean force) {
    return cluster.removeStore(id, force, store -> placementObstacle(store, regionsOn(id)));
  }

  /// Why the removal of the store cannot finish, as of the last check; null if it can or the store
  /// is not Offline.
  public @Nullable String obstacle(long id) {
    var store = cluster.stores().get(id);
    var status = offline.get(id);
    return store == null || status == null || !isOffline(store) ? null : status.obstacle;
  }

  /// Checks the Offline stores that are due, and logs what has changed.
  void tick() {
    long now = clock.monotonicNanos();
    for (var store : cluster.stores().all()) {
      var last = offline.get(store.id());
      if (!isOffline(store)) {
        offline.remove(store.id());
      } else if (last == null) {
        check(store, new Status(null, now, now), now);
      } else if (now - last.checkedNanos >= CHECK_NANOS) {
        check(store, last, now);
      }
    }
  }

  private static boolean isOffline(StoreInfo store) {
    return store.condition() == StoreInfo.Condition.OFFLINE;
  }

  private void check(StoreInfo store, Status last, long now) {
    var obstacle = findObstacle(store);
    boolean isDue = last.obstacle == null || now - last.loggedNanos >= REMINDER_NANOS;
    if (obstacle != null && isDue) {
      log.atWarn()
          .addKeyValue("store", store.id())
          .addKeyValue("reason", obstacle)
          .log("store removal cannot finish; the store stays Offline until the cause is resolved");
    } else if (obstacle == null && last.obstacle != null) {
      log.atInfo().addKeyValue("store", store.id()).log("store removal continues");
    }
    offline.put(store.id(), new Status(obstacle, now, isDue ? now : last.loggedNanos));
  }

  private @Nullable String findObstacle(StoreInfo store) {
    var regions = regionsOn(store.id());
    for (var region : regions) {
      if (!region.region().hasQuorumWithout(cluster.stores()::isUnreachable)) {
        return "Region %d has no quorum; start its stores, or use unsafe recovery if they are lost"
            .formatted(region.id());
      }
    }
    var obstacle = placementObstacle(store, regions);
    return obstacle != null || regions.isEmpty() ? obstacle : schedulingObstacle();
  }

  private @Nullable String placementObstacle(StoreInfo store, List<RegionInfo> regions) {
    // Both are too high: Region sizes ignore compression, and the used size includes the Raft log.
    long bytes =
        Math.min(store.stats().usedSize(), cluster.regions().storeTotals(store.id()).peerBytes());
    return new RemovalChecker(store.id(), cluster.stores().all(), coordinator.effectiveRules())
        .obstacle(regions, bytes);
  }

  private @Nullable String schedulingObstacle() {
    var settings = coordinator.settings();
    if (coordinator.hold().forbids(Operator.Kind.REPLICA)) {
      return "PD moves no replicas after its recovery; run `cairn pd-recover --resume`";
    }
    if (settings.schedule().replicaScheduleLimit() == 0) {
      return "replica-schedule-limit is 0; raise it";
    }
    var checker =
        settings.replication().enablePlacementRules() ? CheckerType.RULE : CheckerType.REPLICA;
    return coordinator.pauses().isPaused(checker)
        ? "the " + checker.text() + " checker is paused; resume it"
        : null;
  }

  private List<RegionInfo> regionsOn(long store) {
    var regions = cluster.regions();
    return Stream.of(
            regions.regionsLedBy(store),
            regions.followerRegionIds(store),
            regions.learnerRegionIds(store))
        .flatMap(Collection::stream)
        .map(id -> Objects.requireNonNull(regions.byId(id)))
        .toList();
  }
}
