package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.resolved.LockFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a feed needs of a put or delete lock to report its outcome.
record ChangeLock(long startTs, long generation, long source) {
  static final LockFilter FILTER = LockFilter.CHANGES;

  static ChangeLock of(Lock lock) {
    return new ChangeLock(lock.startTs(), lock.generation(), lock.source());
  }

  /// The locks that `write` replaces or deletes. Call it before the write becomes readable. Its
  /// command holds the latches of its keys, so `reads` has all earlier changes of these locks.
  static Map<Key, ChangeLock> replacedBy(
      List<Mutation> write, Reads reads, PairClassifier classifier) {
    var replaced = new HashMap<Key, ChangeLock>();
    for (var mutation : write) {
      byte[] key =
          switch (mutation) {
            case Mutation.Put put -> put.key();
            case Mutation.Delete delete -> delete.key();
            case Mutation.DeleteRange _ -> null;
          };
      if (key != null
          && mutation.family() == ColumnFamily.LOCK
          && classifier.hasTxnShape(ColumnFamily.LOCK, key)) {
        byte[] stored = reads.get(ColumnFamily.LOCK, key);
        var lock = stored == null ? null : Lock.decode(Key.of(key), stored);
        if (lock != null && FILTER.matches(lock)) {
          replaced.put(Key.of(key), of(lock));
        }
      }
    }
    return replaced;
  }
}
