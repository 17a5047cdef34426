package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.StoreHealthTracker;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.checker.CheckerPauses;
import dev.cairn.pd.schedule.checker.PlacementChecker;
import dev.cairn.pd.schedule.checker.QuorumGuard;
import dev.cairn.pd.schedule.checker.ReplicaChecker;
import dev.cairn.pd.schedule.checker.RuleChecker;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.hot.HotRegion;
import dev.cairn.pd.schedule.hot.HotRegionCache;
import dev.cairn.pd.schedule.label.RegionLabeler;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorController;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.StoreLimitGate;
import dev.cairn.pd.schedule.rule.RuleManager;
import dev.cairn.pd.schedule.rule.RuleSet;
import dev.cairn.pd.schedule.scatter.RegionScatterer;
import dev.cairn.pd.schedule.scheduler.LeaderEvictionPlanner;
import dev.cairn.pd.schedule.scheduler.LeaderZone;
import dev.cairn.pd.schedule.scheduler.RecentMoves;
import dev.cairn.pd.schedule.scheduler.SchedulerClusterView;
import dev.cairn.pd.schedule.scheduler.SchedulerController;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds the parts of scheduling, and runs them in order. [CheckerController] repairs Regions, and
/// schedulers then balance the healthy ones.
///
/// Schedulers wait until 90% of the Regions have been reported or five minutes have passed.
/// Otherwise a new PD leader would treat a store that has not reported yet as empty.
///
/// Not thread-safe: [PlacementDriver] holds its lock.
public final class SchedulingCoordinator {
  private static final long PREPARING_NANOS = Duration.ofMinutes(5).toNanos();

  private final RaftCluster cluster;
  private final Clock clock;
  private final long startedNanos;
  private final ClusterSettings settings;
  private final SchedulerClusterView view;
  private final OperatorController operators;
  private final RuleManager rules;
  private final RegionLabeler labels;
  private final PlacementChecker placement;
  private final HotRegionCache hotCache;
  private Map<Long, FlowRates> hotRates = Map.of();
  private final CheckerController checkers;
  private final OperatorRequests requests;
  private final CheckerPauses pauses;
  private final SchedulingHold hold;
  private final SchedulerController schedulers;
  private final RecentMoves recentMoves;
  private final LeaderRamp leaderRamp;
  private final LeaderZone leaderZone;
  private final StoreRemovals removals;
  private final RepairProgress repairs;
  private final StoreHealthTracker health = new StoreHealthTracker();
  private final LeaderEvictionPlanner offlineStoreEvictor =
      new LeaderEvictionPlanner("evict-offline-store");
  private boolean prepared;
  private boolean hasMoreWork;

  SchedulingCoordinator(
      MetaStore meta,
      Clock clock,
      IdAllocator ids,
      RaftCluster cluster,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.cluster = cluster;
    this.view = new SchedulerCluster(this, cluster, ids);

    this.clock = clock;
    this.startedNanos = clock.monotonicNanos();
    this.settings = new ClusterSettings(meta, clock, cluster, schedule, replication);
    this.operators =
        new OperatorController(
            clock,
            new QuorumGuard(view),
            new StoreLimitGate(cluster),
            cluster.regions()::byId,
            this::scheduleLimit);
    this.rules = new RuleManager(meta, settings::defaultRule, cluster::setMaxReplicas);
    this.labels = new RegionLabeler(meta, clock);
    this.placement =
        new RuleChecker(
            view,
            new ReplicaChecker(view, cluster::maxReplicas, ids),
            this::effectiveRules,
            labels,
            ids);
    this.pauses = new CheckerPauses(clock);
    this.hold = new SchedulingHold(meta);
    this.schedulers = new SchedulerController(meta, clock);
    this.recentMoves = new RecentMoves(clock);
    this.leaderRamp = new LeaderRamp(clock);
    this.leaderZone = new LeaderZone(view, settings::leaderZone);
    this.removals = new StoreRemovals(this, cluster, clock);
    this.repairs = new RepairProgress(cluster, clock);
    this.hotCache = new HotRegionCache(clock);
    this.checkers = new CheckerController(this, cluster, view, ids, clock);
    var scatterer = new RegionScatterer(view, cluster::maxReplicas, ids, clock);
    this.requests = new OperatorRequests(cluster, ids, operators, checkers, scatterer);
  }

  /// The online configuration.
  public ClusterSettings settings() {
    return settings;
  }

  /// The user-defined placement rules.
  public RuleManager rules() {
    return rules;
  }

  /// The Region label rules.
  public RegionLabeler labels() {
    return labels;
  }

  /// The effective rules: only the default rule if placement rules are disabled.
  public RuleSet effectiveRules() {
    return settings.replication().enablePlacementRules()
        ? rules.effectiveRules()
        : new RuleSet(List.of(settings.defaultRule()), Map.of());
  }

  /// The results of recent store health checks.
  public StoreHealthTracker health() {
    return health;
  }

  /// The hot Regions as of the last tick.
  Map<Long, FlowRates> hotRates() {
    return hotRates;
  }

  /// The current hot Regions, hottest first.
  public List<HotRegion> hotRegions() {
    var found = new ArrayList<HotRegion>();
    hotCache
        .hotRates(settings.schedule().hotRegionCacheHitsThreshold())
        .forEach((id, rates) -> {
          var region = cluster.regions().byId(id);
          var hotRegion = region == null ? null : hotCache.describe(region, rates);
          if (hotRegion != null) {
            found.add(hotRegion);
          }
        });
    found.sort(Comparator.comparingDouble(hotRegion -> -hotRegion.rates().totalBytes()));
    return found;
  }

  /// The removals of stores.
  public StoreRemovals removals() {
    return removals;
  }

  /// How far the replicas of dead stores are rebuilt.
  public RepairProgress repairs() {
    return repairs;
  }

  CheckerController checkers() {
    return checkers;
  }

  OperatorRequests requests() {
    return requests;
  }

  /// See [OperatorRequests#start].
  public OperatorRequestResult startOperator(long regionId, AdminOperatorRequest request) {
    return requests.start(regionId, request);
  }

  LeaderRamp leaderRamp() {
    return leaderRamp;
  }

  LeaderZone leaderZone() {
    return leaderZone;
  }

  RecentMoves recentMoves() {
    return recentMoves;
  }

  PlacementChecker placement() {
    return placement;
  }

  /// The paused checkers.
  public CheckerPauses pauses() {
    return pauses;
  }

  /// The hold that follows a recovery of PD.
  public SchedulingHold hold() {
    return hold;
  }

  /// The enabled schedulers.
  public SchedulerController schedulers() {
    return schedulers;
  }

  /// The running operators.
  public OperatorController operators() {
    return operators;
  }

  private int scheduleLimit(Operator.Kind kind) {
    if (hold.forbids(kind)) {
      return 0;
    }
    var limits = settings.schedule();
    return switch (kind) {
      case REPLICA -> limits.replicaScheduleLimit();
      // Each merge is two operators.
      case MERGE -> 2 * limits.mergeScheduleLimit();
      case HOT_REGION -> limits.hotRegionScheduleLimit();
      case REGION -> limits.regionScheduleLimit();
      case LEADER -> limits.leaderScheduleLimit();
      case SPLIT, SCATTER, ADMIN -> Integer.MAX_VALUE;
    };
  }

  /// Checks a Region after its heartbeat. Returns the command for its leader, or null.
  @Nullable ScheduleCommand onRegionHeartbeat(RegionInfo info) {
    hotCache.report(info);
    boolean hadOperator = operators.hasOperator(info.id());
    var command = operators.dispatch(info);
    if (command == null) {
      checkers.onRegionHeartbeat(info, hadOperator);
      command = operators.dispatch(info);
    }
    return command;
  }

  /// Patrols some Regions and runs the schedulers. Returns the commands to send.
  List<ScheduleCommand> tick() {
    settings.applyToStores();
    labels.expire();
    recentMoves.expire(view.stores());
    checkers.patrolRegions();
    removals.tick();
    repairs.tick();
    hotRates = hotCache.hotRates(settings.schedule().hotRegionCacheHitsThreshold());
    runSchedulers();
    return operators.pushOperators();
  }

  /// Runs the schedulers again if their last run created operators, so that the tick interval does
  /// not limit how fast leaders are evicted.
  List<ScheduleCommand> continueScheduling() {
    if (!hasMoreWork) {
      return List.of();
    }
    runSchedulers();
    return operators.pushOperators();
  }

  private void runSchedulers() {
    hasMoreWork =
        !settings.schedule().haltScheduling()
            && isPrepared()
            && schedulers.run(view, operators::start)
                    + evictOffline()
                    + leaderZone.schedule(operators::start)
                > 0;
  }

  /// A store that PD cannot reach may still lead Regions and be in contact with their other voters.
  private int evictOffline() {
    var next =
        operators.hasCapacity(Operator.Kind.LEADER)
            ? offlineStoreEvictor.nextTransfer(health.offlineStores(), view)
            : null;
    return next != null && operators.start(next) ? 1 : 0;
  }

  /// Whether enough Regions have been reported for schedulers to run.
  boolean isPrepared() {
    var regions = cluster.regions();
    prepared =
        prepared
            || (regions.size() > 0
                && regions.regionsWithLeader() >= regions.size() - regions.size() / 10)
            || clock.monotonicNanos() - startedNanos >= PREPARING_NANOS;
    return prepared;
  }

  /// Records one round of health checks, in which the stores in `serving` reported that they are
  /// serving.
  void recordHealthCheck(Set<Long> all, Set<Long> serving, HealthConfig config) {
    var healthy = new TreeSet<Long>();
    for (long id : serving) {
      var store = cluster.stores().get(id);
      if (store != null && store.millisSinceHeartbeat() <= config.leaseTtl().toMillis()) {
        healthy.add(id);
      }
    }
    var loads = new TreeMap<Long, StoreLoad>();
    var stopped = new TreeSet<Long>();
    for (var store : cluster.stores().all()) {
      if (store.isInPlannedStop()) {
        stopped.add(store.id());
      }
      boolean hasRecentHeartbeat = store.millisSinceHeartbeat() <= config.leaseTtl().toMillis();
      loads.put(store.id(), hasRecentHeartbeat ? store.stats().load() : StoreLoad.UNKNOWN);
    }
    loads.keySet().retainAll(all);
    long now = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    health.setPlannedStops(stopped);
    health.recordChecks(all, healthy, loads, config, now);
    cancelTransfersToFailingStores();
  }

  /// Transfers that began before a repeated outage was noticed would otherwise complete after it.
  private void cancelTransfersToFailingStores() {
    for (var status : operators().all()) {
      var operator = status.operator();
      if (operator.kind().isBalancing()
          && operator.steps().size() == 1
          && operator.steps().getFirst() instanceof OperatorStep.TransferLeader(long store)
          && health().delaysLeaders(store)
          && !health().passesChecks(store)) {
        operators().cancel(operator.regionId(), "the target store has stopped responding again");
      }
    }
  }
}
