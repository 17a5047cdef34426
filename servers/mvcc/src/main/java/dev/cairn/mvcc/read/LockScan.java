package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.Lock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Scans the locks in a range.
public final class LockScan {
  private LockScan() {}

  /// Receives locks in key order.
  public interface Sink {
    /// Returns false to stop the scan.
    boolean accept(Key key, Lock lock);
  }

  /// Passes every lock in `range` to `sink`.
  public static void run(Reads reads, KeyRange range, Sink sink) {
    try (var cursor = TxnCursor.locks(reads, range)) {
      boolean more = cursor.seekToFirst();
      while (more) {
        var key = Key.of(cursor.key());
        // A corrupt lock can never be resolved, so it must not block GC.
        var lock = Lock.tryDecode(key, cursor.value());
        more = (lock == null || sink.accept(key, lock)) && cursor.next();
      }
    }
  }

  /// Passes on, in key order, the locks in `range` with a holder that matches `filter`. Such a lock
  /// in the engine hides the one in memory.
  ///
  /// @param inMemory in-memory locks, collected before `reads` is accessed
  public static void run(
      Reads reads, KeyRange range, Map<Key, Lock> inMemory, Predicate<Lock> filter, Sink sink) {
    var pending = new TreeMap<>(inMemory);
    pending.values().removeIf(lock -> !lock.hasHolder(filter));
    run(
        reads,
        range,
        (key, lock) -> {
          if (!lock.hasHolder(filter)) {
            return true;
          }
          pending.remove(key);
          boolean more = drain(pending.headMap(key, false), sink) && sink.accept(key, lock);
          if (!more) {
            pending.clear();
          }
          return more;
        });
    var _ = drain(pending, sink);
  }

  private static boolean drain(NavigableMap<Key, Lock> locks, Sink sink) {
    for (var first = locks.pollFirstEntry(); first != null; first = locks.pollFirstEntry()) {
      if (!sink.accept(first.getKey(), first.getValue())) {
        return false;
      }
    }
    return true;
  }

  /// The first `limit` of those locks. `limit` must be positive.
  public static NavigableMap<Key, Lock> first(
      Reads reads, KeyRange range, Map<Key, Lock> inMemory, Predicate<Lock> filter, int limit) {
    var found = new TreeMap<Key, Lock>();
    run(
        reads,
        range,
        inMemory,
        filter,
        (key, lock) -> {
          found.put(key, lock);
          return found.size() < limit;
        });
    return found;
  }

  /// Only their keys, since a lock with its primary key and secondaries can be far larger.
  public static List<Key> firstKeys(
      Reads reads, KeyRange range, Map<Key, Lock> inMemory, Predicate<Lock> filter, int limit) {
    var found = new ArrayList<Key>();
    run(reads, range, inMemory, filter, (key, _) -> found.add(key) && found.size() < limit);
    return found;
  }
}
