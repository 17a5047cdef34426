package dev.cairn.mvcc.resolved;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.Timestamps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances the resolved ts of each Region that this store leads: the greatest ts at or below which
/// nothing more will commit. The store's resolved ts is their minimum.
///
/// It is the lower of a new PD timestamp and the smallest start ts of any lock. The order is that
/// of a read (see [dev.cairn.mvcc.read]): update max_ts to the new timestamp, check the in-memory
/// locks, then scan the engine's. Locks written afterwards commit later.
///
/// Each round scans all locks of the store in one pass; usually only keys being written have one.
/// Locks in Regions led elsewhere do not count, but are reported to
/// [dev.cairn.mvcc.read.LockedKeyFilter].
///
/// Leadership is not confirmed here, so the values may be too high just after a leader change. The
/// store's value is only a hint for choosing a timestamp, and the receiver of a Region's value must
/// confirm leadership before serving reads at it.
///
/// A store without transactional data reports nothing.
///
/// Runs on its loop, except [#start], [#close] and [#resolvedTs].
public final class ResolvedTsAdvancer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ResolvedTsAdvancer.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The pause after a scan is at least this multiple of its duration, which limits CPU use when
  /// there are many locks.
  private static final int PAUSE_FACTOR = 50;

  private final Dependencies dependencies;
  private final AtomicLong resolvedTs = new AtomicLong();
  private boolean corruptionLogged;

  /// The advancer's dependencies.
  ///
  /// @param leaderViews returns the Regions that this store currently leads
  /// @param concurrencyManager shared with all reads and writes
  /// @param pessimisticLocks cleared of Regions that this store no longer leads
  /// @param tso gets a new timestamp from PD on each call
  /// @param regionListener receives every scanned Region's resolved ts after each round
  /// @param storeListener receives each new resolved ts of the store
  /// @param loop owned and closed by the advancer
  public record Dependencies(
      Supplier<List<RegionView>> leaderViews,
      ConcurrencyManager concurrencyManager,
      PessimisticLockTable pessimisticLocks,
      Supplier<? extends CompletionStage<Long>> tso,
      Consumer<Map<RegionView, Long>> regionListener,
      LongConsumer storeListener,
      Clock clock,
      Loop loop) {}

  public ResolvedTsAdvancer(Dependencies dependencies) {
    this.dependencies = dependencies;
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
            .whenComplete((pdTs, failure) ->
                dependencies
                    .loop()
                    .execute(() -> {
                      long startNanos = dependencies.clock().monotonicNanos();
                      if (failure == null) {
                        advance(pdTs);
                      }
                      long elapsedNanos = dependencies.clock().monotonicNanos() - startNanos;
                      var pause = Duration.ofNanos(elapsedNanos * PAUSE_FACTOR);
                      boolean isLong = pause.compareTo(INTERVAL) > 0;
                      dependencies.loop().schedule(isLong ? pause : INTERVAL, this::fetchTimestamp);
                    }));
  }

  private void advance(long pdTs) {
    var leaderViews = dependencies.leaderViews().get();
    dependencies.pessimisticLocks().retainRegions(leaderViews);
    try {
      if (leaderViews.isEmpty() || !hasTransactions(leaderViews.getFirst().reads())) {
        return;
      }
      dependencies.concurrencyManager().updateMaxTs(pdTs);
      var byRegion = computeResolvedTs(leaderViews, pdTs);
      corruptionLogged = false;
      dependencies.regionListener().accept(byRegion);
      long next = byRegion.values().stream().reduce(pdTs, ResolvedTsAdvancer::min);
      if (Timestamps.isAfter(next, resolvedTs.get())) {
        resolvedTs.set(next);
        dependencies.storeListener().accept(next);
      }
    } catch (RecordException | CorruptDataException unreadable) {
      if (!corruptionLogged) {
        log.atWarn()
            .setCause(unreadable)
            .log(
                "corrupt lock record or data file; resolved ts cannot advance until it is repaired");
      }
      corruptionLogged = true;
    }
  }

  /// The reads of any view cover the whole store.
  private static boolean hasTransactions(Reads reads) {
    try (var writes = reads.cursor(ColumnFamily.WRITE, KeyRange.ALL);
        var locks = reads.cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      return writes.seekToFirst() || locks.seekToFirst();
    }
  }

  private Map<RegionView, Long> computeResolvedTs(List<RegionView> leaderViews, long pdTs) {
    var minTs = new HashMap<RegionView, Long>();
    var byStart = new TreeMap<Key, RegionView>();
    leaderViews.forEach(view -> {
      // A flashback in progress commits after its start ts.
      long flashback = view.region().flashback();
      minTs.put(view, flashback == 0 ? pdTs : min(pdTs, flashback));
      byStart.put(view.region().range().start(), view);
    });
    dependencies
        .concurrencyManager()
        .scanLocks(KeyRange.ALL)
        .forEach((key, lock) -> trackLock(lock, findRegion(byStart, key), minTs));
    var scan = dependencies.concurrencyManager().lockedKeyFilter().beginScan();
    try (var cursor = leaderViews.getFirst().reads().cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        var key = Key.of(cursor.key());
        scan.onLock(key);
        var owner = findRegion(byStart, key);
        if (owner != null && MemComparable.isEncoded(key.bytes())) {
          trackLock(Lock.decode(key, cursor.value()), owner, minTs);
        }
      }
    }
    scan.finish();
    return minTs;
  }

  private static @Nullable RegionView findRegion(NavigableMap<Key, RegionView> byStart, Key key) {
    var region = byStart.floorEntry(key);
    return region != null && region.getValue().region().range().contains(key)
        ? region.getValue()
        : null;
  }

  /// Pessimistic locks do not hold back the resolved ts: the commit ts is chosen after prewrite
  /// replaces them.
  private static void trackLock(
      Lock lock, @Nullable RegionView owner, Map<RegionView, Long> minTs) {
    for (var holder : lock.holders()) {
      if (owner != null && !holder.isPessimistic()) {
        minTs.merge(owner, holder.startTs(), ResolvedTsAdvancer::min);
      }
    }
  }

  private static long min(long one, long other) {
    return Timestamps.isAfter(one, other) ? other : one;
  }

  @Override
  public void close() {
    dependencies.loop().close();
  }
}
