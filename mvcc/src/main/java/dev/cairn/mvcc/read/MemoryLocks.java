package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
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
public final class MemoryLocks {
  private static final int FIRST_MAX = 4;

  private final LockedKeys inEngine;
  private final AtomicLong newestRead = new AtomicLong();

  /// The first few locks of each command. Most commands have no more, and a hash table is cheapest
  /// for them; but it never shrinks, and range reads iterate over all of it.
  private final ConcurrentHashMap<Key, Entry> first = new ConcurrentHashMap<>();

  /// The remaining locks of large commands.
  private final ConcurrentSkipListMap<Key, Entry> more = new ConcurrentSkipListMap<>();

  /// Holds a lock; readers block while it is being built.
  private static final class Entry {
    private @Nullable Lock lock;

    synchronized @Nullable Lock get() {
      return lock;
    }

    void addTo(Map<Key, Lock> found, Key key) {
      var made = get();
      if (made != null) {
        found.put(key, made);
      }
    }
  }

  /// Without a lock filter: every lock lookup goes to the engine.
  public MemoryLocks() {
    this(new LockedKeys(0));
  }

  public MemoryLocks(LockedKeys inEngine) {
    this.inEngine = inEngine;
  }

  /// The filter that rules out lock lookups in the engine.
  public LockedKeys inEngine() {
    return inEngine;
  }

  /// Raises max_ts to `timestamp`. A read of the latest version is ignored, since nothing could
  /// commit above its ts.
  public void raise(long timestamp) {
    if (Timestamps.isMoment(timestamp) && Timestamps.isAfter(timestamp, newestRead.get())) {
      newestRead.accumulateAndGet(timestamp, Timestamps::later);
    }
  }

  /// Updates max_ts and returns the in-memory locks in `range`. Call it before taking the snapshot,
  /// because a lock leaves the table as soon as it is in the engine.
  public NavigableMap<Key, Lock> before(long timestamp, KeyRange range) {
    raise(timestamp);
    return in(range);
  }

  /// The highest read timestamp so far.
  public long newestRead() {
    return newestRead.get();
  }

  /// The in-memory lock on `key`, or null.
  public @Nullable Lock at(Key key) {
    var early = first.get(key);
    var entry = early == null ? more.get(key) : early;
    return entry == null ? null : entry.get();
  }

  /// The in-memory locks in a range.
  public NavigableMap<Key, Lock> in(KeyRange range) {
    var found = new TreeMap<Key, Lock>();
    if (!first.isEmpty()) {
      first.forEach((key, entry) -> {
        if (range.contains(key)) {
          entry.addTo(found, key);
        }
      });
    }
    if (!more.isEmpty()) {
      var from = more.tailMap(range.start(), true);
      var part = range.end().isEmpty() ? from : from.headMap(range.end(), false);
      part.forEach((key, entry) -> entry.addTo(found, key));
    }
    return found;
  }

  /// Creates a guard for the locks of one command.
  public Holding hold() {
    return new Holding();
  }

  /// Keeps one command's locks in the table until closed. Used by one thread at a time, which holds
  /// the keys' latches.
  public final class Holding implements AutoCloseable {
    private final List<Key> keys = new ArrayList<>();

    private Holding() {}

    /// Adds a lock, which `lock` builds from a min_commit_ts above both max_ts and `floor`.
    public Lock put(Key key, long floor, LongFunction<Lock> lock) {
      var entry = new Entry();
      synchronized (entry) {
        at(keys.size()).put(key, entry);
        keys.add(key);
        var made = lock.apply(Timestamps.later(newestRead.get(), floor) + 1);
        entry.lock = made;
        return made;
      }
    }

    /// Removes the locks, once they are in the engine or the write has failed.
    @Override
    public void close() {
      for (int i = 0; i < keys.size(); i++) {
        at(i).remove(keys.get(i));
      }
      keys.clear();
    }

    /// The map that holds the command's nth lock.
    private ConcurrentMap<Key, Entry> at(int number) {
      return number < FIRST_MAX ? first : more;
    }
  }
}
