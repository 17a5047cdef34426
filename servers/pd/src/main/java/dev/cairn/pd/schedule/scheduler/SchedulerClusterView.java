package dev.cairn.pd.schedule.scheduler;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo.StoreTotals;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.schedule.checker.StoreSetInformer;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The view of the cluster that schedulers use. It reflects operators as soon as they start.
public interface SchedulerClusterView extends StoreSetInformer {
  /// A view of only the Regions in `range`, with a lower tolerance. Store totals are fixed at this
  /// call, while operator influence stays current.
  SchedulerClusterView within(KeyRange range);

  /// Whether another operator of that kind may start.
  boolean hasCapacity(Operator.Kind kind);

  /// The store's current peer and leader totals.
  StoreTotals storeTotals(long store);

  /// The change that running operators will cause in the store's totals.
  StoreTotals influence(long store);

  int regionCount();

  /// The Region with that id, or null.
  @Nullable RegionInfo region(long id);

  /// Ids of the Regions that the store leads.
  NavigableSet<Long> leaderRegionIds(long store);

  /// Ids of the Regions that have a follower on the store.
  NavigableSet<Long> followerRegionIds(long store);

  /// Whether the Region may be balanced: it has a leader, all its replicas are present and healthy,
  /// it has no operator, and its labels allow scheduling.
  boolean isSchedulable(RegionInfo region);

  /// The moves that balancing must not undo.
  RecentMoves recentMoves();

  /// Whether the Region's labels allow scheduling.
  boolean maySchedule(RegionInfo region);

  /// Whether the Region has a running operator.
  boolean hasOperator(long region);

  /// Whether slow store eviction would replace the Region's operator.
  boolean isPreemptible(long region);

  /// Whether the store may receive leaders.
  boolean allowsLeaderTransferIn(StoreInfo store);

  /// Whether balancing may give the store no more leaders yet, after a restart or repeated outages.
  boolean mustWaitForLeaders(StoreInfo store);

  /// Whether leaders are being evicted from the store, for example because it is stopping or slow.
  boolean isEvicted(StoreInfo store);

  /// Whether the store has a `reject-leader` label.
  boolean rejectsLeaders(StoreInfo store);

  /// Whether leaders may be transferred away from the store.
  boolean allowsLeaderTransferOut(StoreInfo store);

  /// Whether the store may receive replicas for balancing.
  boolean acceptsReplicas(StoreInfo store);

  /// The rates of the hot Regions, by Region id.
  Map<Long, FlowRates> hotRates();

  /// The tolerated imbalance between stores; see [ScheduleConfig].
  double tolerantSizeRatio();

  /// The effective schedule configuration.
  ScheduleConfig config();

  /// Allocates an id for a new peer.
  long allocId();
}
