package dev.cairn.mvcc.resolved;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances the resolved ts of each Region that this store leads, by a [ResolvedTsRound]. The
/// store's resolved ts is their minimum.
///
/// Unless the store has no locks, each round scans them in one pass; usually they are few. Locks in
/// Regions led elsewhere do not count, but are reported to [dev.cairn.mvcc.read.LockedKeyFilter]. A
/// Region with very many locks is scanned only in some rounds, so that it does not delay the
/// others.
///
/// Leadership is not confirmed here, so the values may be too high just after a leader change. The
/// store's value is only a hint for choosing a timestamp, and the receiver of a Region's value must
/// confirm leadership before serving reads at it.
///
/// A store that leads no Region reports the safe ts of its replicas instead, which stays valid when
/// it becomes their leader.
///
/// Runs on its loop, except [#start], [#close] and [#resolvedTs].
public final class ResolvedTsAdvancer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ResolvedTsAdvancer.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The pause after a scan is at least this multiple of its duration, which limits CPU use when
  /// there are many locks.
  private static final int PAUSE_FACTOR = 50;

  /// A Region with more locks is crowded, and so are the keys between two Regions led here.
  static final int CROWDED_LOCKS = 4_096;

  /// A round costs time per Region, so a store that has many Regions but no transactional data
  /// waits one interval for each this many.
  private static final int IDLE_REGIONS_PER_INTERVAL = 100;

  private static final int IDLE_INTERVALS_MAX = 10;

  private final Dependencies dependencies;
  private final AtomicLong resolvedTs = new AtomicLong();
  private boolean corruptionLogged;

  /// Until then, rounds skip the crowded Regions.
  private long nextFullScanNanos;

  private boolean isFullScan;
  private boolean hasMetCrowded;

  /// The advancer's dependencies.
  ///
  /// @param leaderViews returns the Regions that this store currently leads
  /// @param replicaSafeTs returns the lowest safe ts of this store's replicas: 0 if one is unknown,
  ///   the maximum if there are none
  /// @param concurrencyManager shared with all reads and writes
  /// @param pessimisticLocks cleared of Regions that this store no longer leads
  /// @param tso gets a new timestamp from PD on each call
  /// @param regionListener receives every scanned Region's resolved ts after each round
  /// @param storeListener receives each new resolved ts of the store
  /// @param loop owned and closed by the advancer
  public record Dependencies(
      Supplier<List<RegionView>> leaderViews,
      LongSupplier replicaSafeTs,
      ConcurrencyManager concurrencyManager,
      PessimisticLockTable pessimisticLocks,
      Supplier<? extends CompletionStage<Long>> tso,
      Consumer<Map<RegionView, Long>> regionListener,
      LongConsumer storeListener,
      Clock clock,
      Loop loop) {}

  public ResolvedTsAdvancer(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.nextFullScanNanos = dependencies.clock().monotonicNanos();
  }

  /// Schedules a round every second, starting in one second.
  public void start() {
    dependencies.loop().schedule(INTERVAL, this::fetchTimestamp);
  }

  /// The store's resolved ts, or 0 if not yet known. It never decreases.
  public long resolvedTs() {
    return resolvedTs.get();
  }

  private void fetchTimestamp() {
    var _ =
        dependencies
            .tso()
            .get()
            .whenComplete((pdTs, _) -> dependencies.loop().execute(() -> runRound(pdTs)));
  }

  /// @param pdTs null if PD did not respond
  private void runRound(@Nullable Long pdTs) {
    long startNanos = dependencies.clock().monotonicNanos();
    isFullScan = startNanos - nextFullScanNanos >= 0;
    hasMetCrowded = false;
    var interval = pdTs == null ? INTERVAL : advance(pdTs);
    long endNanos = dependencies.clock().monotonicNanos();
    var pause = Duration.ofNanos((endNanos - startNanos) * PAUSE_FACTOR);
    if (isFullScan && hasMetCrowded) {
      nextFullScanNanos = endNanos + pause.toNanos();
      pause = interval;
    }
    dependencies
        .loop()
        .schedule(pause.compareTo(interval) > 0 ? pause : interval, this::fetchTimestamp);
  }

  /// Returns the least time until the next round.
  private Duration advance(long pdTs) {
    var leaderViews = dependencies.leaderViews().get();
    dependencies.pessimisticLocks().retainRegions(leaderViews);
    if (leaderViews.isEmpty()) {
      report(Timestamps.min(pdTs, dependencies.replicaSafeTs().getAsLong()));
      return INTERVAL;
    }
    try {
      dependencies.concurrencyManager().syncMaxTs(pdTs);
      var byRegion = computeResolvedTs(leaderViews, pdTs);
      dependencies.regionListener().accept(byRegion);
      report(byRegion.values().stream().reduce(pdTs, Timestamps::min));
      var interval = interval(leaderViews);
      corruptionLogged = false;
      return interval;
    } catch (RecordException | CorruptDataException unreadable) {
      if (!corruptionLogged) {
        log.atWarn()
            .setCause(unreadable)
            .log(
                "corrupt lock record or data file; resolved ts cannot advance until it is"
                    + " repaired");
      }
      corruptionLogged = true;
      return INTERVAL;
    }
  }

  private void report(long next) {
    if (Timestamps.isAfter(next, resolvedTs.get())) {
      resolvedTs.set(next);
      dependencies.storeListener().accept(next);
    }
  }

  private static Duration interval(List<RegionView> leaderViews) {
    int intervals = Math.min(leaderViews.size() / IDLE_REGIONS_PER_INTERVAL, IDLE_INTERVALS_MAX);
    return intervals <= 1 || hasTransactions(leaderViews.getFirst().reads())
        ? INTERVAL
        : INTERVAL.multipliedBy(intervals);
  }

  /// The reads of any view cover the whole store.
  private static boolean hasTransactions(Reads reads) {
    try (var writes = reads.cursor(ColumnFamily.WRITE, KeyRange.ALL);
        var locks = reads.cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      return writes.seekToFirst() || locks.seekToFirst();
    }
  }

  private Map<RegionView, Long> computeResolvedTs(List<RegionView> leaderViews, long pdTs) {
    var round =
        ResolvedTsRound.begin(dependencies.concurrencyManager(), pdTs, LockFilter.PREWRITES);
    var memoryLocks = round.readMemoryLocks(KeyRange.ALL);
    var byRegion = oldestStoredLocks(leaderViews, round);
    byRegion.replaceAll((view, oldest) -> memoryLocks.resolve(view.region().range(), oldest));
    return byRegion;
  }

  /// A flashback in progress counts as a lock, since it commits after its start ts. A Region that
  /// is skipped gets 0.
  private Map<RegionView, Long> oldestStoredLocks(
      List<RegionView> leaderViews, ResolvedTsRound round) {
    var oldest = new HashMap<RegionView, Long>();
    var byStart = new TreeMap<Key, RegionView>();
    leaderViews.forEach(view -> {
      long flashback = view.region().flashback();
      oldest.put(view, flashback == 0 ? Timestamps.MAX : flashback);
      byStart.put(view.region().range().start(), view);
    });
    var lockedKeys = dependencies.concurrencyManager().lockedKeyFilter();
    if (!lockedKeys.mayHaveLocks()) {
      // The scan would pass all deleted locks, and in the end cause a flush.
      return oldest;
    }
    var scan = lockedKeys.beginScan();
    try (var cursor = leaderViews.getFirst().reads().cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      RegionView previous = null;
      long locks = 0;
      for (boolean more = cursor.seekToFirst(); more; ) {
        var key = Key.of(cursor.key());
        scan.onLock(key);
        var owner = findRegion(byStart, key);
        if (owner != null && MemComparable.isEncoded(key.bytes())) {
          var lock = Lock.decode(key, cursor.value());
          oldest.computeIfPresent(owner, (_, timestamp) -> round.limit(timestamp, lock));
        }
        locks = Objects.equals(owner, previous) ? locks + 1 : 1;
        previous = owner;
        hasMetCrowded |= locks > CROWDED_LOCKS;
        if (isFullScan || locks <= CROWDED_LOCKS) {
          more = cursor.next();
        } else {
          if (owner != null) {
            oldest.put(owner, 0L);
          }
          var nextRegion = byStart.higherKey(key);
          more = nextRegion != null && cursor.seek(nextRegion.bytes());
        }
      }
    }
    if (isFullScan || !hasMetCrowded) {
      scan.finish();
    }
    return oldest;
  }

  private static @Nullable RegionView findRegion(NavigableMap<Key, RegionView> byStart, Key key) {
    var region = byStart.floorEntry(key);
    return region != null && region.getValue().region().range().contains(key)
        ? region.getValue()
        : null;
  }

  @Override
  public void close() {
    dependencies.loop().close();
  }
}
