package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.Lock;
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

  /// Returns the first `limit` locks in a range with a holder that matches `filter`, in key order.
  ///
  /// @param inMemory in-memory locks, collected before `reads` is accessed
  public static NavigableMap<Key, Lock> first(
      Reads reads, KeyRange range, Map<Key, Lock> inMemory, Predicate<Lock> filter, int limit) {
    var found = new TreeMap<Key, Lock>();
    run(
        reads,
        range,
        (key, lock) -> {
          if (lock.hasHolder(filter)) {
            found.put(key, lock);
          }
          return found.size() < limit;
        });
    inMemory.forEach((key, lock) -> {
      if (lock.hasHolder(filter)) {
        found.putIfAbsent(key, lock);
      }
    });
    while (found.size() > limit) {
      found.pollLastEntry();
    }
    return found;
  }
}
