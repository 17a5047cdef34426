package dev.cairn.mvcc.flow;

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
import org.jspecify.annotations.Nullable;

/// Keeps pessimistic locks in the leader's memory, which saves a Raft write per lock.
///
/// They may be lost: a transaction can still commit if the key was not written since its start ts.
/// They are therefore valid only for the term and range in which they were acquired. Before a
/// planned leader or range change they are proposed to the Raft log.
///
/// A lock in the engine takes precedence. Callers hold a key's latch to change its lock.
/// Thread-safe.
public final class PessimisticLocks {
  /// Approximate size of a lock, excluding its keys.
  private static final long LOCK_BYTES = 256;

  /// How long new locks go to the Raft log after a Region change is announced.
  private static final Duration CLOSED = Duration.ofSeconds(1);

  private final Clock clock;
  private final Limits limits;
  private final Map<Long, Table> tables = new HashMap<>();
  private long bytes;

  /// Memory limits, and the write mode of locks that exceed them.
  ///
  /// @param regionBytes per Region; 0 disables in-memory locks
  /// @param storeBytes for the whole store
  /// @param pipelined whether a lock counts as acquired once it is proposed
  public record Limits(long regionBytes, long storeBytes, boolean pipelined) {
    /// TiKV's defaults.
    public static final Limits DEFAULT = new Limits(512 << 10, 100 << 20, true);
  }

  /// The locks of one Region.
  private static final class Table {
    private final Reign reign;
    private final TreeMap<Key, Lock> locks = new TreeMap<>();
    private long bytes;
    private @Nullable Long closedAtNanos;

    Table(Reign reign) {
      this.reign = reign;
    }
  }

  public PessimisticLocks(Clock clock, Limits limits) {
    this.clock = clock;
    this.limits = limits;
  }

  /// Whether a lock that does not fit in memory is acknowledged before a quorum has it. False
  /// during a pending Region change, which could drop the proposal.
  public synchronized boolean arePipelined(RegionView view) {
    var table = table(view);
    return limits.pipelined && (table == null || !isClosed(table));
  }

  private @Nullable Table table(RegionView view) {
    var table = tables.get(view.region().id());
    return table != null && table.reign.equals(Reign.of(view)) ? table : null;
  }

  /// The lock on `key`, or null.
  public synchronized @Nullable Lock at(RegionView view, Key key) {
    var table = table(view);
    return table == null ? null : table.locks.get(key);
  }

  /// The locks in a range. Call this before reading the engine: a lock is removed from memory once
  /// it is visible there.
  public synchronized NavigableMap<Key, Lock> in(RegionView view, KeyRange range) {
    var table = table(view);
    if (table == null) {
      return new TreeMap<>();
    }
    var from = table.locks.tailMap(range.start(), true);
    return new TreeMap<>(range.end().isEmpty() ? from : from.headMap(range.end(), false));
  }

  /// Sets the locks of the `changed` keys to `locks`, removing those not in the map. Returns false
  /// and changes nothing if the table cannot accept them.
  public synchronized boolean tryChange(
      RegionView view, Collection<Key> changed, Map<Key, Lock> locks) {
    var table = table(view);
    if (!locks.isEmpty()) {
      table = table == null ? begin(view) : table;
      long more =
          locks.entrySet().stream().mapToLong(one -> size(one.getKey(), one.getValue())).sum();
      if (table == null
          || isClosed(table)
          || table.bytes + more > limits.regionBytes
          || bytes + more > limits.storeBytes) {
        return false;
      }
    }
    if (table != null) {
      for (Key key : changed) {
        var lock = locks.get(key);
        count(table, key, lock == null ? table.locks.remove(key) : table.locks.put(key, lock), -1);
        count(table, key, lock, 1);
      }
    }
    return true;
  }

  /// Returns null if in-memory locks are disabled or the view's term or range is stale.
  private @Nullable Table begin(RegionView view) {
    var reign = Reign.of(view);
    var before = tables.get(view.region().id());
    if (limits.regionBytes == 0 || (before != null && !before.reign.isBefore(reign))) {
      return null;
    }
    var table = new Table(reign);
    forget(tables.put(view.region().id(), table));
    return table;
  }

  private boolean isClosed(Table table) {
    return table.closedAtNanos != null
        && clock.monotonicNanos() - table.closedAtNanos < CLOSED.toNanos();
  }

  private void count(Table table, Key key, @Nullable Lock lock, int sign) {
    if (lock != null) {
      table.bytes += sign * size(key, lock);
      bytes += sign * size(key, lock);
    }
  }

  private static long size(Key key, Lock lock) {
    return LOCK_BYTES + key.length() + lock.primary().length();
  }

  private void forget(@Nullable Table table) {
    if (table != null) {
      bytes -= table.bytes;
    }
  }

  /// The locks to propose before a Region change.
  ///
  /// @param version the Region epoch's version
  public record Remaining(long version, List<Key> keys) {}

  /// Suspends in-memory locking for a Region that is about to change leader or range. Returns the
  /// keys locked in memory, or null if there are none.
  public synchronized @Nullable Remaining close(long region) {
    var table = tables.get(region);
    if (table == null) {
      return null;
    }
    table.closedAtNanos = clock.monotonicNanos();
    return table.locks.isEmpty()
        ? null
        : new Remaining(table.reign.version(), List.copyOf(table.locks.keySet()));
  }

  /// Drops the locks of Regions not in `leaderViews`, and locks from an earlier term or range.
  public synchronized void keepOnly(List<RegionView> led) {
    if (tables.isEmpty()) {
      return;
    }
    var reigns = new HashMap<Long, Reign>();
    led.forEach(view -> reigns.put(view.region().id(), Reign.of(view)));
    tables
        .entrySet()
        .removeIf(entry -> {
          var reign = reigns.get(entry.getKey());
          boolean isOver = reign == null || entry.getValue().reign.isBefore(reign);
          if (isOver) {
            forget(entry.getValue());
          }
          return isOver;
        });
  }

  /// Approximate memory use.
  public synchronized long bytes() {
    return bytes;
  }
}
