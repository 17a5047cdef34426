package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.checker.CheckerPauses;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.checker.DamagedPeerChecker;
import dev.cairn.pd.schedule.checker.MergeChecker;
import dev.cairn.pd.schedule.checker.MergeLimits;
import dev.cairn.pd.schedule.checker.PlacementChecker;
import dev.cairn.pd.schedule.label.RegionLabeler;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorController;
import dev.cairn.pd.schedule.scheduler.SchedulerClusterView;
import org.jspecify.annotations.Nullable;

/// Runs the checkers on each Region, at its heartbeat and in a patrol, and starts the operators
/// that repair or merge it. The Regions nearest to losing their quorum are repaired first.
///
/// Not thread-safe: [PlacementDriver] holds its lock.
final class CheckerController implements MergeChecker.AdjacentRegions {
  private static final int PATROL_BATCH = 1024;
  private static final int RETRIES_PER_HEARTBEAT = 4;
  private static final int RETRIES_PER_TICK = 64;

  /// A merge blocks writes to both Regions, and takes longer the more merges run at once.
  private static final int MERGING_MAX = 2;

  private final RaftCluster cluster;
  private final SchedulerClusterView view;
  private final ClusterSettings settings;
  private final OperatorController operators;
  private final RegionLabeler labels;
  private final CheckerPauses pauses;
  private final PlacementChecker placement;
  private final DamagedPeerChecker damagedPeers;
  private final MergeChecker mergeChecker;
  private final RegionRepairQueue repairQueue = new RegionRepairQueue();
  private @Nullable Key patrolCursor;

  CheckerController(
      SchedulingCoordinator coordinator,
      RaftCluster cluster,
      SchedulerClusterView view,
      IdAllocator ids,
      Clock clock) {
    this.cluster = cluster;
    this.view = view;
    this.settings = coordinator.settings();
    this.operators = coordinator.operators();
    this.labels = coordinator.labels();
    this.pauses = coordinator.pauses();
    this.placement = coordinator.placement();
    this.damagedPeers = new DamagedPeerChecker(view);
    this.mergeChecker =
        new MergeChecker(view, placement, ids, clock, () -> MergeLimits.of(settings.schedule()));
  }

  /// Checks a Region that has no command pending.
  ///
  /// @param hadOperator whether it had an operator before this heartbeat
  void onRegionHeartbeat(RegionInfo info, boolean hadOperator) {
    checkRegion(info);
    if (hadOperator || !repairQueue.isEmpty()) {
      repairRegions(RETRIES_PER_HEARTBEAT);
    }
  }

  /// Records that the Region resulted from a split.
  void recordRegionSplit(long region) {
    mergeChecker.recordRegionSplit(region);
  }

  /// Starts merging adjacent Regions, whatever their size. Returns whether it started.
  boolean merge(RegionInfo source, RegionInfo target) {
    return startMerge(mergeChecker.createMergeOperators(source, target));
  }

  /// Checks the next batch of Regions.
  void patrolRegions() {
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
        mergeChecker.check(info, this).ifPresent(this::startMerge);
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
