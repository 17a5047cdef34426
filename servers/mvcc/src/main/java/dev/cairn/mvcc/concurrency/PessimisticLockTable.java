package dev.cairn.mvcc.concurrency;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.Lock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps pessimistic locks in the leader's memory, which saves a Raft write per lock.
///
/// They may be lost: a transaction can still commit if the key was not written since its start ts.
/// They are therefore valid only for the term and range in which they were acquired. Before a
/// planned leader or range change they are proposed to the Raft log.
///
/// A lock in the engine takes precedence. Callers hold a key's latch to change its lock.
/// Thread-safe.
public final class PessimisticLockTable {
  /// Approximate size of a lock, excluding its keys.
  private static final long LOCK_BYTES = 256;

  /// How long new locks go to the Raft log after a Region change is announced.
  private static final Duration SUSPEND_DURATION = Duration.ofSeconds(1);

  /// A prime, because Region ids grow in regular steps.
  private static final int STRIPES = 61;

  private final Clock clock;
  private final Limits limits;

  /// A Region's entry is guarded by [#lockOf].
  private final Map<Long, RegionLocks> tables = new ConcurrentHashMap<>();

  private final Object[] stripes = Stream.generate(Object::new).limit(STRIPES).toArray();
  private final AtomicLong bytes = new AtomicLong();

  /// Memory limits, and the write mode of locks that exceed them.
  ///
  /// @param regionBytes per Region; 0 disables in-memory locks
  /// @param storeBytes for the whole store; concurrent requests may each take the last of it
  /// @param pipelined whether a lock counts as acquired once it is proposed
  public record Limits(long regionBytes, long storeBytes, boolean pipelined) {
    /// TiKV's defaults.
    public static final Limits DEFAULT = new Limits(512 << 10, 100 << 20, true);
  }

  /// The locks of one Region.
  private static final class RegionLocks {
    private final LeaderEpoch epoch;
    private final TreeMap<Key, Lock> locks = new TreeMap<>();
    private long bytes;
    private @Nullable Long suspendedAtNanos;

    RegionLocks(LeaderEpoch epoch) {
      this.epoch = epoch;
    }
  }

  public PessimisticLockTable(Clock clock, Limits limits) {
    this.clock = clock;
    this.limits = limits;
  }

  /// Whether a lock that does not fit in memory is acknowledged before a quorum has it. False
  /// during a pending Region change, which could drop the proposal.
  public boolean isPipelined(RegionView view) {
    synchronized (lockOf(view.region().id())) {
      var table = table(view);
      return limits.pipelined && (table == null || !isSuspended(table));
    }
  }

  private @Nullable RegionLocks table(RegionView view) {
    var table = tables.get(view.region().id());
    return table != null && table.epoch.equals(LeaderEpoch.of(view)) ? table : null;
  }

  /// The lock on `key`, or null.
  public @Nullable Lock get(RegionView view, Key key) {
    synchronized (lockOf(view.region().id())) {
      var table = table(view);
      return table == null ? null : table.locks.get(key);
    }
  }

  /// The locks in a range. Call this before reading the engine: a lock is removed from memory once
  /// it is visible there.
  public NavigableMap<Key, Lock> scan(RegionView view, KeyRange range) {
    synchronized (lockOf(view.region().id())) {
      var table = table(view);
      if (table == null) {
        return new TreeMap<>();
      }
      var from = table.locks.tailMap(range.start(), true);
      return new TreeMap<>(range.end().isEmpty() ? from : from.headMap(range.end(), false));
    }
  }

  /// Sets the locks of the `changed` keys to `locks`, removing those not in the map. Returns false
  /// and changes nothing if the table cannot accept them.
  public boolean tryUpdate(RegionView view, Collection<Key> changed, Map<Key, Lock> locks) {
    synchronized (lockOf(view.region().id())) {
      var table = table(view);
      if (!locks.isEmpty()) {
        table = table == null ? createTable(view) : table;
        long addedBytes =
            locks.entrySet().stream()
                .mapToLong(entry -> size(entry.getKey(), entry.getValue()))
                .sum();
        if (table == null
            || isSuspended(table)
            || table.bytes + addedBytes > limits.regionBytes
            || bytes.get() + addedBytes > limits.storeBytes) {
          return false;
        }
      }
      if (table != null) {
        for (Key key : changed) {
          var lock = locks.get(key);
          adjustBytes(
              table, key, lock == null ? table.locks.remove(key) : table.locks.put(key, lock), -1);
          adjustBytes(table, key, lock, 1);
        }
      }
      return true;
    }
  }

  /// Returns null if in-memory locks are disabled or the view's term or range is stale.
  private @Nullable RegionLocks createTable(RegionView view) {
    var epoch = LeaderEpoch.of(view);
    var previous = tables.get(view.region().id());
    if (limits.regionBytes == 0 || (previous != null && !previous.epoch.isBefore(epoch))) {
      return null;
    }
    var table = new RegionLocks(epoch);
    releaseBytes(tables.put(view.region().id(), table));
    return table;
  }

  private boolean isSuspended(RegionLocks table) {
    return table.suspendedAtNanos != null
        && clock.monotonicNanos() - table.suspendedAtNanos < SUSPEND_DURATION.toNanos();
  }

  private void adjustBytes(RegionLocks table, Key key, @Nullable Lock lock, int sign) {
    if (lock != null) {
      table.bytes += sign * size(key, lock);
      bytes.addAndGet(sign * size(key, lock));
    }
  }

  private static long size(Key key, Lock lock) {
    return LOCK_BYTES + key.length() + lock.primary().length();
  }

  private void releaseBytes(@Nullable RegionLocks table) {
    if (table != null) {
      bytes.addAndGet(-table.bytes);
    }
  }

  /// The locks to propose before a Region change.
  ///
  /// @param version the Region epoch's version
  public record LocksToPersist(long version, List<Key> keys) {}

  /// Suspends in-memory locking for a Region that is about to change leader or range. Returns the
  /// keys locked in memory, or null if there are none.
  public @Nullable LocksToPersist suspend(long region) {
    synchronized (lockOf(region)) {
      var table = tables.get(region);
      if (table == null) {
        return null;
      }
      table.suspendedAtNanos = clock.monotonicNanos();
      return table.locks.isEmpty()
          ? null
          : new LocksToPersist(table.epoch.version(), List.copyOf(table.locks.keySet()));
    }
  }

  /// Drops the locks of Regions not in `leaderViews`, and locks from an earlier term or range.
  public void retainRegions(List<RegionView> leaderViews) {
    if (tables.isEmpty()) {
      return;
    }
    var epochs = new HashMap<Long, LeaderEpoch>();
    leaderViews.forEach(view -> epochs.put(view.region().id(), LeaderEpoch.of(view)));
    for (long region : List.copyOf(tables.keySet())) {
      var epoch = epochs.get(region);
      synchronized (lockOf(region)) {
        var table = tables.get(region);
        if (table != null && (epoch == null || table.epoch.isBefore(epoch))) {
          releaseBytes(tables.remove(region));
        }
      }
    }
  }

  private Object lockOf(long region) {
    return stripes[Math.floorMod(region, STRIPES)];
  }

  /// Approximate memory use.
  public long bytes() {
    return bytes.get();
  }
}
