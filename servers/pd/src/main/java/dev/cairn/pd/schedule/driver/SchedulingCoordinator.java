package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.StoreHealthTracker;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.checker.CheckerPauses;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.checker.DamagedPeerChecker;
import dev.cairn.pd.schedule.checker.MergeChecker;
import dev.cairn.pd.schedule.checker.MergeLimits;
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
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.StoreLimitGate;
import dev.cairn.pd.schedule.rule.RuleManager;
import dev.cairn.pd.schedule.rule.RuleSet;
import dev.cairn.pd.schedule.scatter.RegionScatterer;
import dev.cairn.pd.schedule.scatter.ScatterResult;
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
import org.jspecify.annotations.Nullable;

/// Coordinates checkers and schedulers. Checkers repair Regions, visiting each on its heartbeat and
/// in a patrol. Schedulers then balance the healthy ones.
///
/// Schedulers wait until 90% of the Regions have been reported or five minutes have passed.
/// Otherwise a new PD leader would treat a store that has not reported yet as empty.
///
/// Not thread-safe: [PlacementDriver] holds its lock.
public final class SchedulingCoordinator {
  private static final int PATROL_BATCH = 1024;
  private static final int RETRIES_PER_HEARTBEAT = 4;
  private static final int RETRIES_PER_TICK = 64;
  private static final long PREPARING_NANOS = Duration.ofMinutes(5).toNanos();

  /// A merge blocks writes to both Regions, and takes longer the more merges run at once.
  private static final int MERGING_MAX = 2;

  private final RaftCluster cluster;
  private final IdAllocator ids;
  private final Clock clock;
  private final long startedNanos;
  private final ClusterSettings settings;
  private final SchedulerClusterView view;
  private final OperatorController operators;
  private final RuleManager rules;
  private final RegionLabeler labels;
  private final PlacementChecker placement;
  private final DamagedPeerChecker damagedPeers;
  private final RegionRepairQueue repairQueue = new RegionRepairQueue();
  private final HotRegionCache hotCache;
  private Map<Long, FlowRates> hotRates = Map.of();
  private final MergeChecker mergeChecker;
  private final CheckerPauses pauses;
  private final SchedulingHold hold;
  private final RegionScatterer scatterer;
  private final SchedulerController schedulers;
  private final RecentMoves recentMoves;
  private final LeaderRamp leaderRamp;
  private final LeaderZone leaderZone;
  private final StoreRemovals removals;
  private final RepairProgress repairs;
  private final StoreHealthTracker health = new StoreHealthTracker();
  private final LeaderEvictionPlanner offlineStoreEvictor =
      new LeaderEvictionPlanner("evict-offline-store");
  private @Nullable Key patrolCursor;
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
    this.ids = ids;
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
    this.mergeChecker =
        new MergeChecker(view, placement, ids, clock, () -> MergeLimits.of(settings.schedule()));
    this.damagedPeers = new DamagedPeerChecker(view);
    this.pauses = new CheckerPauses(clock);
    this.hold = new SchedulingHold(meta);
    this.scatterer = new RegionScatterer(view, cluster::maxReplicas, ids, clock);
    this.schedulers = new SchedulerController(meta, clock);
    this.recentMoves = new RecentMoves(clock);
    this.leaderRamp = new LeaderRamp(clock);
    this.leaderZone = new LeaderZone(view, settings::leaderZone);
    this.removals = new StoreRemovals(this, cluster, clock);
    this.repairs = new RepairProgress(cluster, clock);
    this.hotCache = new HotRegionCache(clock);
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
      checkRegion(info);
      if (hadOperator || !repairQueue.isEmpty()) {
        repairRegions(RETRIES_PER_HEARTBEAT);
      }
      command = operators.dispatch(info);
    }
    return command;
  }

  /// Records that the Region resulted from a split.
  void recordRegionSplit(long region) {
    mergeChecker.recordRegionSplit(region);
  }

  /// Patrols some Regions and runs the schedulers. Returns the commands to send.
  List<ScheduleCommand> tick() {
    settings.applyToStores();
    labels.expire();
    recentMoves.expire(view.stores());
    patrolRegions();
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

  private void patrolRegions() {
    var batch = cluster.regions().scanAfter(patrolCursor, PATROL_BATCH);
    batch.forEach(this::checkRegion);
    patrolCursor = batch.size() < PATROL_BATCH ? null : batch.getLast().region().range().start();
    repairRegions(RETRIES_PER_TICK);
  }

  private void checkRegion(RegionInfo info) {
    long id = info.id();
    var damageRepair = settings.schedule().haltScheduling() ? null : damagedPeers.check(info);
    if (damageRepair != null && operators.start(damageRepair)) {
      repairQueue.remove(id);
      return;
    }
    boolean replicated = placement.isReplicated(info);
    if (!replicated && operators.isMergeTarget(id) && unlessPaused(placement.check(info)) != null) {
      operators.cancel(id, "replica repair takes priority");
    }
    // A replica move temporarily adds an extra peer.
    boolean awaitsOperator =
        operators.isBalancing(id) ? !hasVoterOnLeavingStore(info) : operators.hasOperator(id);
    if (replicated || awaitsOperator) {
      repairQueue.remove(id);
    } else {
      repairQueue.put(id, quorumMargin(info));
    }
    if (replicated && !awaitsOperator && !operators.hasOperator(id)) {
      boolean mayImprove =
          settings.schedule().enableLocationReplacement()
              && operators.hasCapacity(Operator.Kind.REPLICA);
      var improvement = mayImprove ? unlessPaused(placement.improveLocation(info)) : null;
      if (improvement != null) {
        operators.start(improvement);
      } else if (!pauses.isPaused(CheckerType.MERGE)
          && operators.hasCapacity(Operator.Kind.MERGE)
          && operators.mergingCount() < MERGING_MAX
          && labels.mayMerge(info.region().range())) {
        mergeChecker.check(info, new AdjacentRegionLookup()).ifPresent(this::startMerge);
      }
    }
  }

  private @Nullable Operator unlessPaused(@Nullable Operator operator) {
    return operator == null
            || pauses.isPaused(
                CheckerType.of(operator, settings.replication().enablePlacementRules()))
        ? null
        : operator;
  }

  /// Whether a voter is on a leaving store, in which case repair preempts balancing.
  private boolean hasVoterOnLeavingStore(RegionInfo info) {
    for (var voter : info.voters()) {
      var store = view.store(voter.store());
      if (store != null && store.isLeaving()) {
        return true;
      }
    }
    return false;
  }

  /// How many more live voters the Region can lose and still have a quorum.
  private int quorumMargin(RegionInfo info) {
    return RegionQuorum.liveVoters(info, 0, view::store) - info.voters().size() / 2 - 1;
  }

  private void repairRegions(int retries) {
    repairQueue.retryDelayed(retries);
    for (int i = 0;
        i < PATROL_BATCH + retries && operators.hasCapacity(Operator.Kind.REPLICA);
        i++) {
      var id = repairQueue.poll();
      if (id == null) {
        return;
      }
      var info = cluster.regions().byId(id);
      // A Region without a quorum cannot be repaired and must not block the others.
      if (info != null && quorumMargin(info) >= 0) {
        repair(info);
      }
    }
  }

  private void repair(RegionInfo info) {
    var operator = unlessPaused(placement.check(info));
    boolean mustWait = operator == null ? mayAwaitStoreLimit(info) : !operators.start(operator);
    if (mustWait && !operators.hasOperator(info.id())) {
      repairQueue.delay(info.id(), quorumMargin(info));
    }
  }

  private boolean mayAwaitStoreLimit(RegionInfo info) {
    return view.stores().stream()
        .anyMatch(store ->
            store.acceptsReplicas()
                && !store.withinLimit()
                && info.region().peerOn(store.id()) == null);
  }

  private boolean startMerge(MergeChecker.MergeOperators pair) {
    if (!operators.start(pair.target())) {
      return false;
    }
    boolean sourceStarted = operators.start(pair.source());
    if (!sourceStarted) {
      operators.cancel(pair.target().regionId(), "start failed");
    }
    return sourceStarted;
  }

  /// Starts a user-requested operator.
  OperatorRequestResult startOperator(RegionInfo region, Operator operator) {
    if (region.leader() == null) {
      return new OperatorRequestResult.Refused("region " + region.id() + " has no leader");
    }
    return operators.start(operator)
        ? new OperatorRequestResult.Accepted(operators.dispatch(region))
        : new OperatorRequestResult.Refused(
            "region "
                + region.id()
                + " is busy with another operator, or too many operators are running");
  }

  /// Starts the operator for an administrator's request. Throws [IllegalArgumentException] if the
  /// request is impossible.
  public OperatorRequestResult startOperator(long regionId, AdminOperatorRequest request) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new OperatorRequestResult.UnknownRegion(regionId);
    }
    if (!(request instanceof AdminOperatorRequest.Merge(var targetId))) {
      return startOperator(
          region, new AdminOperatorFactory(cluster.stores(), ids).create(region, request));
    }
    var target = cluster.regions().byId(targetId);
    if (target == null) {
      return new OperatorRequestResult.UnknownRegion(targetId);
    }
    var adjacent = new AdjacentRegionLookup();
    if (!target.equals(adjacent.previous(region)) && !target.equals(adjacent.next(region))) {
      return new OperatorRequestResult.Refused(
          "region %d is not adjacent to region %d".formatted(targetId, regionId));
    }
    return startMerge(mergeChecker.createMergeOperators(region, target))
        ? new OperatorRequestResult.Accepted(operators.dispatch(region))
        : new OperatorRequestResult.Refused(
            "one of the two regions is busy with another operator, or too many operators are"
                + " running");
  }

  /// Scatters a Region as a member of `group`; see [RegionScatterer].
  OperatorRequestResult scatter(RegionInfo region, String group) {
    return switch (scatterer.scatter(region, group, operators.status(region.id()))) {
      case ScatterResult.Done _ -> new OperatorRequestResult.Accepted(null);
      case ScatterResult.OperatorNeeded(var operator) -> startOperator(region, operator);
      case ScatterResult.Refused(var reason) -> new OperatorRequestResult.Refused(reason);
    };
  }

  /// The status of the Region's running or most recent operator, or null.
  @Nullable OperatorStatus operator(long regionId) {
    return operators.status(regionId);
  }

  private final class AdjacentRegionLookup implements MergeChecker.AdjacentRegions {
    @Override
    public @Nullable RegionInfo previous(RegionInfo region) {
      return cluster.regions().previous(region.region().range().start());
    }

    @Override
    public @Nullable RegionInfo next(RegionInfo region) {
      var end = region.region().range().end();
      return end.isEmpty() ? null : cluster.regions().byKey(end);
    }
  }

  /// Transfers that began before a repeated outage was noticed would otherwise complete after it.
  void cancelTransfersToFailingStores() {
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
