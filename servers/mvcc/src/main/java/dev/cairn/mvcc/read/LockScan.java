package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
        var lock = decode(key, cursor.value());
        more = (lock == null || sink.accept(key, lock)) && cursor.next();
      }
    }
  }

  /// Null for a raw pair whose key happens to look encoded. It can never be resolved, so it must
  /// not block GC; requests for that key still report it.
  private static @Nullable Lock decode(Key key, byte[] value) {
    try {
      return Lock.decode(key, value);
    } catch (RecordException _) {
      return null;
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
