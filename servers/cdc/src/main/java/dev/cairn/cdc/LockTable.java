package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.resolved.LockFilter;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import dev.cairn.store.flow.BufferQuota;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The put and delete locks of one Region, as of the last write that its feed has processed.
/// Reading them from the engine for each resolved ts would pass over every recently deleted lock.
final class LockTable implements AutoCloseable {
  static final LockFilter FILTER = LockFilter.CHANGES;
  private static final long ENTRY_BYTES = 128;

  private final NavigableMap<Key, Held> locks = new TreeMap<>();
  private final BufferQuota quota;
  private long missingStartTs;

  record Held(long startTs, long generation, long source) {
    static Held of(Lock lock) {
      return new Held(lock.startTs(), lock.generation(), lock.source());
    }
  }

  /// The locks do not fit in the quota.
  static final class FullException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  LockTable(BufferQuota quota) {
    this.quota = quota;
  }

  void load(Reads reads, KeyRange range, PairClassifier classifier) {
    try (var cursor = reads.cursor(ColumnFamily.LOCK, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        var lock = changeAt(cursor, classifier);
        if (lock != null) {
          put(Key.of(cursor.key()), Held.of(lock));
        }
      }
    }
  }

  /// The lock under the cursor if it is a put or a deletion, or null.
  static @Nullable Lock changeAt(Cursor cursor, PairClassifier classifier) {
    if (!classifier.hasTxnShape(ColumnFamily.LOCK, cursor.key())) {
      return null;
    }
    var lock = Lock.tryDecode(Key.of(cursor.key()), cursor.value());
    return lock != null && FILTER.matches(lock) ? lock : null;
  }

  @Nullable Held get(Key key) {
    return locks.get(key);
  }

  void put(Key key, Held lock) {
    if (!locks.containsKey(key) && !quota.tryAcquire(ENTRY_BYTES + key.length())) {
      throw new FullException();
    }
    locks.put(key, lock);
  }

  void remove(Key key) {
    if (locks.remove(key) != null) {
      quota.release(ENTRY_BYTES + key.length());
    }
  }

  /// Whether the oldest lock was missing from the engine at this call and the last.
  /// `UnsafeDestroyRange` deletes locks without a log entry.
  boolean hasVanishedLock(Reads reads) {
    long before = missingStartTs;
    missingStartTs =
        locks.entrySet().stream()
            .min(Comparator.comparingLong(lock -> lock.getValue().startTs))
            .filter(lock -> reads.get(ColumnFamily.LOCK, lock.getKey().bytes()) == null)
            .map(lock -> lock.getValue().startTs)
            .orElse(0L);
    return before != 0 && before == missingStartTs;
  }

  /// The lowest start ts in the range, or `Long.MAX_VALUE`.
  long oldestIn(KeyRange range) {
    long oldest = Long.MAX_VALUE;
    for (var lock : ResolvedTsRound.within(locks, range)) {
      oldest = Timestamps.isBefore(lock.startTs, oldest) ? lock.startTs : oldest;
    }
    return oldest;
  }

  @Override
  public void close() {
    quota.release(locks.keySet().stream().mapToLong(key -> ENTRY_BYTES + key.length()).sum());
    locks.clear();
  }
}
