package dev.cairn.pd.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.checker.MergeChecker;
import dev.cairn.pd.checker.MergeLimits;
import dev.cairn.pd.checker.Placement;
import dev.cairn.pd.checker.QuorumGuard;
import dev.cairn.pd.checker.ReplicaChecker;
import dev.cairn.pd.checker.RuleChecker;
import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.HealthWatch;
import dev.cairn.pd.hot.HotRegion;
import dev.cairn.pd.hot.HotRegions;
import dev.cairn.pd.hot.Rates;
import dev.cairn.pd.label.RegionLabels;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.OperatorTable;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.operator.StoreQuota;
import dev.cairn.pd.rule.PlacementRules;
import dev.cairn.pd.rule.RuleSet;
import dev.cairn.pd.scatter.Scatterer;
import dev.cairn.pd.scatter.Scattering;
import dev.cairn.pd.scheduler.ClusterView;
import dev.cairn.pd.scheduler.Eviction;
import dev.cairn.pd.scheduler.Schedulers;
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
/// Not thread-safe: [Driver] holds its lock.
public final class Scheduling {
  private static final int PATROL_BATCH = 1024;
  private static final long PREPARING_NANOS = Duration.ofMinutes(5).toNanos();

  /// A merge blocks writes to both Regions, and takes longer the more merges run at once.
  private static final int MERGING_MAX = 2;

  private final Cluster cluster;
  private final IdAllocator ids;
  private final Clock clock;
  private final long startedNanos;
  private final ClusterSettings settings;
  private final ClusterView view;
  private final OperatorTable operators;
  private final PlacementRules rules;
  private final RegionLabels labels;
  private final Placement placement;
  private final BrokenRegions broken = new BrokenRegions();
  private final HotRegions hot;
  private Map<Long, Rates> hotNow = Map.of();
  private final MergeChecker merges;
  private final Scatterer scatterer;
  private final Schedulers schedulers;
  private final HealthWatch health = new HealthWatch();
  private final Eviction unreachable = new Eviction("evict-offline-store");
  private @Nullable Key patrolled;
  private boolean prepared;
  private boolean restless;

  Scheduling(
      MetaStore meta,
      Clock clock,
      IdAllocator ids,
      Cluster cluster,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    this.cluster = cluster;
    this.view = new Board(this, cluster, ids);
    this.ids = ids;
    this.clock = clock;
    this.startedNanos = clock.monotonicNanos();
    this.settings = new ClusterSettings(meta, clock, cluster, schedule, replication);
    this.operators =
        new OperatorTable(
            clock,
            new QuorumGuard(view),
            new StoreQuota(cluster),
            cluster.regions()::byId,
            this::limit);
    this.rules = new PlacementRules(meta, settings::defaultRule, cluster::setMaxReplicas);
    this.labels = new RegionLabels(meta, clock);
    this.placement =
        new RuleChecker(
            view,
            new ReplicaChecker(view, cluster::maxReplicas, ids),
            this::rulesInForce,
            labels,
            ids);
    this.merges =
        new MergeChecker(view, placement, ids, clock, () -> MergeLimits.of(settings.schedule()));
    this.scatterer = new Scatterer(view, cluster::maxReplicas, ids, clock);
    this.schedulers = new Schedulers(meta, clock);
    this.hot = new HotRegions(clock);
  }

  /// The online configuration.
  public ClusterSettings settings() {
    return settings;
  }

  /// The user-defined placement rules.
  public PlacementRules rules() {
    return rules;
  }

  /// The Region label rules.
  public RegionLabels labels() {
    return labels;
  }

  /// The effective rules: only the default rule if placement rules are disabled.
  public RuleSet rulesInForce() {
    return settings.replication().enablePlacementRules()
        ? rules.inForce()
        : new RuleSet(List.of(settings.defaultRule()), Map.of());
  }

  /// The results of recent store health checks.
  public HealthWatch health() {
    return health;
  }

  /// The hot Regions as of the last tick.
  Map<Long, Rates> hot() {
    return hotNow;
  }

  /// The current hot Regions, hottest first.
  public List<HotRegion> hotRegions() {
    var found = new ArrayList<HotRegion>();
    hot.hot(settings.schedule().hotRegionCacheHitsThreshold())
        .forEach((id, rates) -> {
          var region = cluster.regions().byId(id);
          var one = region == null ? null : hot.describe(region, rates);
          if (one != null) {
            found.add(one);
          }
        });
    found.sort(Comparator.comparingDouble(one -> -one.rates().allBytes()));
    return found;
  }

  Placement placement() {
    return placement;
  }

  /// The enabled schedulers.
  public Schedulers schedulers() {
    return schedulers;
  }

  /// The running operators.
  public OperatorTable operators() {
    return operators;
  }

  private int limit(Operator.Kind kind) {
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
  @Nullable Order decide(RegionInfo info) {
    hot.report(info);
    var order = operators.advance(info);
    if (order == null) {
      look(info);
      mend();
      order = operators.advance(info);
    }
    return order;
  }

  /// Records that the Region resulted from a split.
  void divided(long region) {
    merges.divided(region);
  }

  /// Patrols some Regions and runs the schedulers. Returns the commands to send.
  List<Order> tick() {
    settings.tell();
    labels.expire();
    patrol();
    hotNow = hot.hot(settings.schedule().hotRegionCacheHitsThreshold());
    balance();
    return operators.push();
  }

  /// Runs the schedulers again if their last run created operators, so that the tick interval does
  /// not limit how fast leaders are evicted.
  List<Order> hurry() {
    if (!restless) {
      return List.of();
    }
    balance();
    return operators.push();
  }

  private void balance() {
    restless =
        !settings.schedule().haltScheduling()
            && isPrepared()
            && schedulers.run(view, operators::start) + evictOffline() > 0;
  }

  /// A store that PD cannot reach may still lead Regions and be in contact with their other voters.
  private int evictOffline() {
    var next =
        operators.hasRoom(Operator.Kind.LEADER) ? unreachable.from(health.offline(), view) : null;
    return next != null && operators.start(next) ? 1 : 0;
  }

  /// Whether enough Regions have been reported for schedulers to run.
  boolean isPrepared() {
    var regions = cluster.regions();
    prepared =
        prepared
            || (regions.size() > 0 && regions.led() >= regions.size() - regions.size() / 10)
            || clock.monotonicNanos() - startedNanos >= PREPARING_NANOS;
    return prepared;
  }

  private void patrol() {
    var batch = cluster.regions().next(patrolled, PATROL_BATCH);
    batch.forEach(this::look);
    patrolled = batch.size() < PATROL_BATCH ? null : batch.getLast().region().range().start();
    mend();
  }

  private void look(RegionInfo info) {
    long id = info.id();
    boolean complete = placement.isComplete(info);
    if (!complete && operators.isTakingOver(id) && placement.check(info) != null) {
      operators.cancel(id, "replica repair takes priority");
    }
    // A replica move temporarily adds an extra peer.
    boolean waits = operators.isBalancing(id) ? !isLosing(info) : operators.isBusy(id);
    if (complete || waits) {
      broken.remove(id);
    } else {
      broken.put(id, spare(info));
    }
    if (complete && !waits && !operators.isBusy(id)) {
      boolean mayImprove =
          settings.schedule().enableLocationReplacement()
              && operators.hasRoom(Operator.Kind.REPLICA);
      var better = mayImprove ? placement.improve(info) : null;
      if (better != null) {
        operators.start(better);
      } else if (operators.hasRoom(Operator.Kind.MERGE)
          && operators.merging() < MERGING_MAX
          && labels.mayMerge(info.region().range())) {
        merges.check(info, new Beside()).ifPresent(this::start);
      }
    }
  }

  /// Whether a voter is on a leaving store, in which case repair preempts balancing.
  private boolean isLosing(RegionInfo info) {
    for (var voter : info.voters()) {
      var store = view.store(voter.store());
      if (store != null && store.isLeaving()) {
        return true;
      }
    }
    return false;
  }

  /// How many more live voters the Region can lose and still have a quorum.
  private int spare(RegionInfo info) {
    return Quorum.liveVoters(info, 0, view::store) - info.voters().size() / 2 - 1;
  }

  private void mend() {
    for (int i = 0; i < PATROL_BATCH && operators.hasRoom(Operator.Kind.REPLICA); i++) {
      var id = broken.take();
      if (id == null) {
        return;
      }
      var info = cluster.regions().byId(id);
      // A Region without a quorum cannot be repaired and must not block the others.
      var operator = info == null || spare(info) < 0 ? null : placement.check(info);
      if (operator != null) {
        operators.start(operator);
      }
    }
  }

  private boolean start(MergeChecker.Pair pair) {
    if (!operators.start(pair.target())) {
      return false;
    }
    boolean both = operators.start(pair.source());
    if (!both) {
      operators.cancel(pair.target().regionId(), "start failed");
    }
    return both;
  }

  /// Starts a user-requested operator.
  WishOutcome begin(RegionInfo region, Operator operator) {
    if (region.leader() == null) {
      return new WishOutcome.Refused("region " + region.id() + " has no leader");
    }
    return operators.start(operator)
        ? new WishOutcome.Taken(operators.advance(region))
        : new WishOutcome.Refused(
            "region "
                + region.id()
                + " is busy with another operator, or too many operators are running");
  }

  /// Starts the operator for an administrator's request. Throws [IllegalArgumentException] if the
  /// request is impossible.
  public WishOutcome begin(long regionId, AdminWish wish) {
    var region = cluster.regions().byId(regionId);
    if (region == null) {
      return new WishOutcome.UnknownRegion(regionId);
    }
    if (!(wish instanceof AdminWish.Merge(var targetId))) {
      return begin(region, new AdminOperators(cluster.stores(), ids).of(region, wish));
    }
    var target = cluster.regions().byId(targetId);
    if (target == null) {
      return new WishOutcome.UnknownRegion(targetId);
    }
    var beside = new Beside();
    if (!target.equals(beside.before(region)) && !target.equals(beside.behind(region))) {
      return new WishOutcome.Refused(
          "region %d is not adjacent to region %d".formatted(targetId, regionId));
    }
    return start(merges.pair(region, target))
        ? new WishOutcome.Taken(operators.advance(region))
        : new WishOutcome.Refused(
            "one of the two regions is busy with another operator, or too many operators are running");
  }

  /// Scatters a Region as a member of `group`; see [Scatterer].
  WishOutcome scatter(RegionInfo region, String group) {
    return switch (scatterer.scatter(region, group, operators.status(region.id()))) {
      case Scattering.Done _ -> new WishOutcome.Taken(null);
      case Scattering.Needed(var operator) -> begin(region, operator);
      case Scattering.Refused(var reason) -> new WishOutcome.Refused(reason);
    };
  }

  /// The status of the Region's running or most recent operator, or null.
  @Nullable OperatorStatus operator(long regionId) {
    return operators.status(regionId);
  }

  private final class Beside implements MergeChecker.Neighbours {
    @Override
    public @Nullable RegionInfo before(RegionInfo region) {
      return cluster.regions().before(region.region().range().start());
    }

    @Override
    public @Nullable RegionInfo behind(RegionInfo region) {
      var end = region.region().range().end();
      return end.isEmpty() ? null : cluster.regions().byKey(end);
    }
  }
}
