package dev.cairn.mvcc.resolved;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.flow.PessimisticLocks;
import dev.cairn.mvcc.read.MemoryLocks;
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
/// [dev.cairn.mvcc.read.LockedKeys].
///
/// Leadership is not confirmed here, so the values may be too high just after a leader change. The
/// store's value is only a hint for choosing a timestamp, and the receiver of a Region's value must
/// confirm leadership before serving reads at it.
///
/// A store without transactional data reports nothing.
///
/// Runs on its loop, except [#start], [#close] and [#timestamp].
public final class ResolvedWatch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ResolvedWatch.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The pause after a scan is at least this multiple of its duration, which limits CPU use when
  /// there are many locks.
  private static final int REST_FACTOR = 50;

  private final Parts parts;
  private final AtomicLong resolved = new AtomicLong();
  private boolean isUnreadable;

  /// The advancer's dependencies.
  ///
  /// @param led returns the Regions that this store currently leads
  /// @param memory shared with all reads and writes
  /// @param pessimistic cleared of Regions that this store no longer leads
  /// @param timestamps gets a new timestamp from PD on each call
  /// @param regions receives every scanned Region's resolved ts after each round
  /// @param report receives each new resolved ts of the store
  /// @param loop owned and closed by the advancer
  public record Parts(
      Supplier<List<RegionView>> led,
      MemoryLocks memory,
      PessimisticLocks pessimistic,
      Supplier<? extends CompletionStage<Long>> timestamps,
      Consumer<Map<RegionView, Long>> regions,
      LongConsumer report,
      Clock clock,
      Loop loop) {}

  public ResolvedWatch(Parts parts) {
    this.parts = parts;
  }

  /// Schedules a round every second, starting in one second.
  public void start() {
    parts.loop().schedule(INTERVAL, this::ask);
  }

  /// The store's resolved ts, or 0 if not yet known. It never decreases.
  public long timestamp() {
    return resolved.get();
  }

  private void ask() {
    var _ =
        parts
            .timestamps()
            .get()
            .whenComplete((fresh, failure) ->
                parts
                    .loop()
                    .execute(() -> {
                      long begun = parts.clock().monotonicNanos();
                      if (failure == null) {
                        look(fresh);
                      }
                      long spent = parts.clock().monotonicNanos() - begun;
                      var rest = Duration.ofNanos(spent * REST_FACTOR);
                      boolean isLong = rest.compareTo(INTERVAL) > 0;
                      parts.loop().schedule(isLong ? rest : INTERVAL, this::ask);
                    }));
  }

  private void look(long fresh) {
    var led = parts.led().get();
    parts.pessimistic().keepOnly(led);
    if (led.isEmpty() || !hasTransactions(led.getFirst().reads())) {
      return;
    }
    parts.memory().raise(fresh);
    try {
      var all = earliest(led, fresh);
      isUnreadable = false;
      parts.regions().accept(all);
      long next = all.values().stream().reduce(fresh, ResolvedWatch::earlier);
      if (Timestamps.isAfter(next, resolved.get())) {
        resolved.set(next);
        parts.report().accept(next);
      }
    } catch (RecordException unreadable) {
      if (!isUnreadable) {
        log.atWarn()
            .setCause(unreadable)
            .log("corrupt lock record; resolved ts cannot advance until it is repaired");
      }
      isUnreadable = true;
    }
  }

  /// The reads of any view cover the whole store.
  private static boolean hasTransactions(Reads reads) {
    try (var commits = reads.cursor(ColumnFamily.WRITE, KeyRange.ALL);
        var locks = reads.cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      return commits.seekToFirst() || locks.seekToFirst();
    }
  }

  private Map<RegionView, Long> earliest(List<RegionView> led, long fresh) {
    var earliest = new HashMap<RegionView, Long>();
    var byStart = new TreeMap<Key, RegionView>();
    led.forEach(view -> {
      // A flashback in progress commits after its start ts.
      long flashback = view.region().flashback();
      earliest.put(view, flashback == 0 ? fresh : earlier(fresh, flashback));
      byStart.put(view.region().range().start(), view);
    });
    parts
        .memory()
        .in(KeyRange.ALL)
        .forEach((key, lock) -> count(lock, holder(byStart, key), earliest));
    var look = parts.memory().inEngine().look();
    try (var cursor = led.getFirst().reads().cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        var key = Key.of(cursor.key());
        look.finds(key);
        var holder = holder(byStart, key);
        if (holder != null && MemComparable.isEncoded(key.bytes())) {
          count(Lock.decode(key, cursor.value()), holder, earliest);
        }
      }
    }
    look.end();
    return earliest;
  }

  private static @Nullable RegionView holder(NavigableMap<Key, RegionView> byStart, Key key) {
    var region = byStart.floorEntry(key);
    return region != null && region.getValue().region().range().contains(key)
        ? region.getValue()
        : null;
  }

  /// Pessimistic locks do not hold back the resolved ts: the commit ts is chosen after prewrite
  /// replaces them.
  private static void count(
      Lock lock, @Nullable RegionView holder, Map<RegionView, Long> earliest) {
    if (holder != null && !lock.isPessimistic()) {
      earliest.merge(holder, lock.startTs(), ResolvedWatch::earlier);
    }
  }

  private static long earlier(long one, long other) {
    return Timestamps.isAfter(one, other) ? other : one;
  }

  @Override
  public void close() {
    parts.loop().close();
  }
}
