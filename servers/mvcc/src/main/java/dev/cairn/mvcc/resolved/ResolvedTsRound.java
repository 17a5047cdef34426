package dev.cairn.mvcc.resolved;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Set;

/// Computes resolved timestamps. Nothing more commits at or below the resolved ts of a range.
///
/// It is the lower of a new timestamp and the start ts of the oldest lock. The steps are those of a
/// read (see [ConcurrencyManager]), and each returns the means for the next:
///
/// 1. [#begin] raises max_ts, so a transaction that locks a key afterwards commits later.
/// 2. [#readMemoryLocks] notes the locks that are being written.
/// 3. [MemoryLocks#resolve] adds the stored locks. A lock is stored before it leaves memory.
///
/// The caller must confirm after step 1 that the store leads the range. Thread-safe.
public final class ResolvedTsRound {
  private final ConcurrencyManager memory;
  private final long now;
  private final LockFilter filter;

  private ResolvedTsRound(ConcurrencyManager memory, long now, LockFilter filter) {
    this.memory = memory;
    this.now = now;
    this.filter = filter;
  }

  /// @param now a new timestamp from PD; with 0, every range resolves to 0
  public static ResolvedTsRound begin(ConcurrencyManager memory, long now, LockFilter filter) {
    memory.updateMaxTs(now);
    return new ResolvedTsRound(memory, now, filter);
  }

  public MemoryLocks readMemoryLocks(KeyRange range) {
    return new MemoryLocks(memory.scanLocks(range));
  }

  /// The in-memory locks of a range. It resolves that range or any part of it.
  public final class MemoryLocks {
    private final NavigableMap<Key, Lock> locks;

    private MemoryLocks(NavigableMap<Key, Lock> locks) {
      this.locks = locks;
    }

    /// @param oldestStored the lowest start ts of the stored locks in `range` that match the
    ///   filter, as of a moment after the in-memory locks were read
    public long resolve(KeyRange range, long oldestStored) {
      long resolved = Timestamps.min(now, oldestStored);
      for (var lock : within(locks, range)) {
        resolved = limit(resolved, lock);
      }
      return resolved;
    }

    /// Reads the stored locks from the engine. A corrupt one can never commit, so it does not
    /// count.
    ///
    /// @param ignored the start ts of transactions whose stored locks do not count either
    public long resolve(KeyRange range, Reads reads, PairClassifier classifier, Set<Long> ignored) {
      long oldest = Timestamps.MAX;
      try (var cursor = reads.cursor(ColumnFamily.LOCK, range)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          if (classifier.hasTxnShape(ColumnFamily.LOCK, cursor.key())) {
            var lock = Lock.tryDecode(Key.of(cursor.key()), cursor.value());
            oldest = lock == null ? oldest : limit(oldest, lock, ignored);
          }
        }
      }
      return resolve(range, oldest);
    }
  }

  /// Lowers `timestamp` to the start ts of each holder of `lock` that matches the filter.
  long limit(long timestamp, Lock lock) {
    return limit(timestamp, lock, Set.of());
  }

  private long limit(long timestamp, Lock lock, Set<Long> ignored) {
    long limited = timestamp;
    for (var holder : lock.holders()) {
      if (filter.matches(holder) && !ignored.contains(holder.startTs())) {
        limited = Timestamps.min(limited, holder.startTs());
      }
    }
    return limited;
  }

  /// The locks of the keys in `range`.
  private static Collection<Lock> within(NavigableMap<Key, Lock> locks, KeyRange range) {
    return (range.end().isEmpty()
            ? locks.tailMap(range.start())
            : locks.subMap(range.start(), range.end()))
        .values();
  }
}
