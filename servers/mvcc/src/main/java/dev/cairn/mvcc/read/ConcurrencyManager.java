package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Holds max_ts and the in-memory lock table, which order reads against async commit and 1PC.
///
/// A transaction that commits without asking PD must commit above the ts of every read that missed
/// its locks. Each side publishes before it checks, so at least one sees the other:
///
/// | step | read | async commit or 1PC |
/// |---|---|---|
/// | 1 | updates max_ts | adds its locks to the table |
/// | 2 | checks the table, then the engine | picks a min_commit_ts above max_ts |
///
/// Locks stay in the table until the write is visible in the engine. One per store; thread-safe.
public final class ConcurrencyManager {
  private static final int HASHED_LOCKS_MAX = 16;

  private final LockedKeyFilter lockedKeyFilter;
  private final AtomicLong maxTs = new AtomicLong();

  /// The highest request timestamp that may be ahead of PD, or 0.
  private final AtomicLong unconfirmedTs = new AtomicLong();

  /// The first locks of each command. Most commands have no more, and a hash table is cheapest for
  /// them; but it never shrinks, and range reads iterate over all of it.
  private final ConcurrentHashMap<Key, Entry> hashedLocks = new ConcurrentHashMap<>();

  /// The remaining locks of large commands.
  private final ConcurrentSkipListMap<Key, Entry> sortedLocks = new ConcurrentSkipListMap<>();

  /// Holds a lock; readers block while it is being built.
  private static final class Entry {
    private @Nullable Lock lock;

    synchronized @Nullable Lock get() {
      return lock;
    }

    void addTo(Map<Key, Lock> found, Key key) {
      var built = get();
      if (built != null) {
        found.put(key, built);
      }
    }
  }

  /// Without a lock filter: every lock lookup goes to the engine.
  public ConcurrencyManager() {
    this(new LockedKeyFilter(0));
  }

  public ConcurrencyManager(LockedKeyFilter lockedKeyFilter) {
    this.lockedKeyFilter = lockedKeyFilter;
  }

  /// The filter that rules out lock lookups in the engine.
  public LockedKeyFilter lockedKeyFilter() {
    return lockedKeyFilter;
  }

  /// Raises max_ts to `timestamp`. A read of the latest version is ignored, since nothing could
  /// commit above its ts.
  public void updateMaxTs(long timestamp) {
    if (Timestamps.isConcrete(timestamp) && Timestamps.isAfter(timestamp, maxTs.get())) {
      maxTs.accumulateAndGet(timestamp, Timestamps::max);
    }
  }

  /// Records that a request may raise max_ts to a timestamp that PD could not be asked about. Call
  /// it before serving the request.
  public void markUnconfirmed(long timestamp) {
    unconfirmedTs.accumulateAndGet(timestamp, Timestamps::max);
  }

  /// Raises max_ts to a new timestamp from PD, which confirms all timestamps up to it.
  public void syncMaxTs(long pdTs) {
    updateMaxTs(pdTs);
    unconfirmedTs.updateAndGet(highest -> Timestamps.isAfter(highest, pdTs) ? highest : 0);
  }

  /// Whether no unconfirmed timestamp has reached max_ts. Call it after reading max_ts.
  public boolean isMaxTsConfirmed() {
    return unconfirmedTs.get() == 0;
  }

  /// Updates max_ts and returns the in-memory locks in `range`. Call it before taking the snapshot,
  /// because a lock leaves the table as soon as it is in the engine.
  public NavigableMap<Key, Lock> prepareSnapshotRead(long timestamp, KeyRange range) {
    updateMaxTs(timestamp);
    return scanLocks(range);
  }

  /// The highest read timestamp so far.
  public long maxTs() {
    return maxTs.get();
  }

  /// The in-memory lock on `key`, or null.
  public @Nullable Lock getLock(Key key) {
    var hashed = hashedLocks.get(key);
    var entry = hashed == null ? sortedLocks.get(key) : hashed;
    return entry == null ? null : entry.get();
  }

  /// The in-memory locks in a range.
  public NavigableMap<Key, Lock> scanLocks(KeyRange range) {
    var found = new TreeMap<Key, Lock>();
    if (!hashedLocks.isEmpty()) {
      hashedLocks.forEach((key, entry) -> {
        if (range.contains(key)) {
          entry.addTo(found, key);
        }
      });
    }
    if (!sortedLocks.isEmpty()) {
      var from = sortedLocks.tailMap(range.start(), true);
      var part = range.end().isEmpty() ? from : from.headMap(range.end(), false);
      part.forEach((key, entry) -> entry.addTo(found, key));
    }
    return found;
  }

  /// Creates a guard for the locks of one command.
  public LockGuard newLockGuard() {
    return new LockGuard();
  }

  /// Keeps one command's locks in the table until closed. Used by one thread at a time, which holds
  /// the keys' latches.
  public final class LockGuard implements AutoCloseable {
    private final List<Key> keys = new ArrayList<>();

    private LockGuard() {}

    /// Adds a lock, which `lock` builds from a min_commit_ts above both max_ts and `floor`.
    public Lock put(Key key, long floor, LongFunction<Lock> lock) {
      var entry = new Entry();
      synchronized (entry) {
        tableFor(keys.size()).put(key, entry);
        keys.add(key);
        var built = lock.apply(Timestamps.max(maxTs.get(), floor) + 1);
        entry.lock = built;
        return built;
      }
    }

    /// Removes the locks, once they are in the engine or the write has failed.
    @Override
    public void close() {
      for (int i = 0; i < keys.size(); i++) {
        tableFor(i).remove(keys.get(i));
      }
      keys.clear();
    }

    /// The map that holds the command's nth lock.
    private ConcurrentMap<Key, Entry> tableFor(int index) {
      return index < HASHED_LOCKS_MAX ? hashedLocks : sortedLocks;
    }
  }
}
