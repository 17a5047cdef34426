package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Writes the history during one leader term. The heartbeat handlers only queue what they saw, and
/// [#tick] does the work.
///
/// Thread: the `on` methods from any; the others on the history loop.
public final class HistoryRecorder {
  /// Reports beyond this many between two ticks are dropped.
  private static final int QUEUED_MAX = 65_536;

  private static final int SPLITS_MAX = 1_024;

  /// By then, a store heartbeat has reported the traffic from before a split.
  private static final long SPLIT_MILLIS = Duration.ofSeconds(5).toMillis();

  /// The most heap that the recorder's bookkeeping takes besides the open heat columns.
  static final long TRACKING_BYTES_MAX =
      EarlyFlows.HEAP_BYTES_MAX
          + RecoveryRecorder.HEAP_BYTES_MAX
          + 2L * SPLITS_MAX * HeatColumn.SPAN_BYTES_MAX;

  /// A larger step of the wall clock, in either direction, restarts the rate recorders.
  private static final long CLOCK_STEP_MILLIS = Duration.ofSeconds(2).toMillis();

  /// After a pause this long, the stores get as long to be heard from before they are checked.
  private static final long PAUSE_MILLIS = Duration.ofSeconds(5).toMillis();

  private final History history;
  private final PlacementDriver driver;
  private final Clock clock;
  private final LeaderMoveRecorder moves;
  private final RecoveryRecorder recoveries;
  private final StoreEventRecorder storeEvents;
  private final EarlyFlows earlyFlows = new EarlyFlows();
  private SeriesRecorder series;
  private HeatRecorder heat;
  private long lastTick;
  private long lastTickNanos;
  private long checkStoresFrom;

  // Guarded by this object's lock.
  private List<Report> queued = new ArrayList<>();
  private final SequencedMap<Long, KeyRange> rangesBeforeSplit = new LinkedHashMap<>();

  private final Map<Long, Split> recentSplits = new HashMap<>();

  /// @param range that of the Region before it split
  private record Split(long time, KeyRange range) {}

  private sealed interface Report {}

  private record StoreReport(long time, long store, RequestTotals totals, Map<Long, Flow> busiest)
      implements Report {}

  private record TrafficReport(
      EarlyFlows.Leader leader, KeyRange range, Flow flow, TimeSpan interval) implements Report {}

  private record ElectionReport(Election election) implements Report {}

  /// Starts recording for the member named `leader`, which has just become the PD leader.
  HistoryRecorder(History history, PlacementDriver driver, Clock clock, String leader) {
    this.history = history;
    this.driver = driver;
    this.clock = clock;
    this.lastTick = clock.wallMillis();
    this.lastTickNanos = clock.monotonicNanos();
    this.moves = new LeaderMoveRecorder(history, driver);
    this.recoveries = new RecoveryRecorder(history, driver);
    this.storeEvents = new StoreEventRecorder(history, driver, recoveries, lastTick);
    this.series = new SeriesRecorder(history);
    this.heat = newHeatRecorder(lastTick);
    var text = "PD member " + leader + " became the leader";
    history.put(
        HistoryTable.EVENTS,
        new Event(lastTick, 0, Event.Kind.PD_LEADER, Event.Severity.INFO, 0, "", text, 0));
  }

  private HeatRecorder newHeatRecorder(long now) {
    return new HeatRecorder(history, () -> KeyGrid.ofRegions(driver, HeatColumn.CELLS_MAX), now);
  }

  /// Records an accepted store heartbeat.
  ///
  /// @param busiest the traffic of the store's busiest Regions since its previous heartbeat
  public void onStoreHeartbeat(long store, RequestTotals totals, Map<Long, Flow> busiest) {
    enqueue(new StoreReport(clock.wallMillis(), store, totals, busiest));
  }

  /// Records a split before the Region cache does, because the traffic in the parent's next
  /// heartbeat belongs to its whole range.
  public void onSplit(List<Region> results) {
    for (var result : results) {
      var cached = driver.region(result.id());
      if (cached != null && cached.region().epoch().version() < result.epoch().version()) {
        keepRangeBeforeSplit(cached);
      }
    }
  }

  private synchronized void keepRangeBeforeSplit(RegionInfo parent) {
    var range = HeatColumn.cut(parent.region().range());
    rangesBeforeSplit.putIfAbsent(parent.id(), range);
    if (rangesBeforeSplit.size() > SPLITS_MAX) {
      rangesBeforeSplit.pollFirstEntry();
    }
    long now = clock.wallMillis();
    recentSplits.values().removeIf(split -> now - split.time() > SPLIT_MILLIS);
    if (recentSplits.size() < SPLITS_MAX) {
      recentSplits.putIfAbsent(parent.id(), new Split(now, range));
    }
  }

  /// The range that got the traffic which a store reports for `region` since the time `from`.
  private synchronized KeyRange rangeSince(RegionInfo region, long from) {
    var split = recentSplits.get(region.id());
    return split != null && split.time() >= from ? split.range() : region.region().range();
  }

  /// Records an accepted Region heartbeat whose traffic covers `period`.
  ///
  /// @param previous the Region's cached state before the heartbeat
  public void onRegionHeartbeat(@Nullable RegionInfo previous, RegionInfo info, Duration period) {
    var leader = info.leader();
    if (leader == null) {
      return;
    }
    long now = clock.wallMillis();
    var oldLeader = previous != null && previous.isReported() ? previous.leader() : null;
    if (previous != null
        && oldLeader != null
        && (oldLeader.store() != leader.store() || info.term() > previous.term())) {
      enqueue(new ElectionReport(new Election(now, info.id(), oldLeader.store(), leader.store())));
    }
    var traffic = info.traffic();
    var flow =
        Flow.of(
            traffic.bytesRead(), traffic.bytesWritten(), traffic.keysRead(), traffic.keysWritten());
    // A split or merge is reported at once, so the traffic went to the range before it.
    var range = takeRangeBeforeSplit(previous == null ? info : previous);
    if (!flow.isEmpty()) {
      var interval = new TimeSpan(now - Math.max(1, period.toMillis()), now);
      var source = new EarlyFlows.Leader(info.id(), leader.store());
      enqueue(new TrafficReport(source, HeatColumn.cut(range), flow, interval));
    }
  }

  private synchronized KeyRange takeRangeBeforeSplit(RegionInfo cached) {
    var range = rangesBeforeSplit.remove(cached.id());
    return range == null ? cached.region().range() : range;
  }

  private synchronized void enqueue(Report report) {
    if (queued.size() < QUEUED_MAX) {
      queued.add(report);
    }
  }

  private synchronized List<Report> takeQueued() {
    var taken = queued;
    queued = new ArrayList<>();
    return taken;
  }

  /// Processes the queued reports, checks the stores and updates the history.
  void tick() {
    long now = clock.wallMillis();
    long nowNanos = clock.monotonicNanos();
    long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - lastTickNanos);
    var reports = takeQueued();
    if (Math.abs(now - lastTick - elapsedMillis) > CLOCK_STEP_MILLIS) {
      // A report from before the step would tie its store's requests to the old time.
      reports.removeIf(StoreReport.class::isInstance);
      series = new SeriesRecorder(history);
      heat = newHeatRecorder(now);
      checkStoresFrom = now;
    }
    if (now - lastTick > PAUSE_MILLIS) {
      checkStoresFrom = now + PAUSE_MILLIS;
    }
    lastTick = now;
    lastTickNanos = nowNanos;
    for (var report : reports) {
      switch (report) {
        case StoreReport store -> recordStore(store);
        case TrafficReport(var leader, var range, var flow, var interval) ->
            heat.record(range, earlyFlows.takeUncounted(leader, flow), interval);
        case ElectionReport(var election) -> recordElection(election);
      }
    }
    if (now >= checkStoresFrom) {
      storeEvents.check(now);
      recoveries.check(now, storeEvents::causeLasts);
    }
    moves.publish(now);
    series.publish(now);
    heat.publish(now);
    earlyFlows.expire(now);
  }

  private void recordElection(Election election) {
    moves.record(election);
    recoveries.record(election);
  }

  private void recordStore(StoreReport report) {
    var interval = series.record(report.store(), report.totals(), report.time());
    if (interval == null) {
      return;
    }
    report
        .busiest()
        .forEach((id, flow) -> {
          var region = driver.region(id);
          var leader = new EarlyFlows.Leader(id, report.store());
          if (region != null && earlyFlows.tryAdd(leader, flow, report.time())) {
            heat.record(rangeSince(region, interval.from()), flow, interval);
          }
        });
  }

  /// An upper bound of the heap that the recorder retains after a tick, besides the history.
  long heapBytes() {
    return heat.heapBytes()
        + earlyFlows.heapBytes()
        + recoveries.heapBytes()
        + (long) splitCount() * HeatColumn.SPAN_BYTES_MAX;
  }

  private synchronized int splitCount() {
    return rangesBeforeSplit.size() + recentSplits.size();
  }
}
