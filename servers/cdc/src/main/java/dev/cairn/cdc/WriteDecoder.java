package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import kvproto.cdcpb.Event.Row;

/// Turns applied writes into rows, and keeps the [LockTable] current.
///
/// | mutation | the key's put or delete lock | row |
/// |---|---|---|
/// | a put or delete lock | none, or an older generation | `PREWRITE` |
/// | the same | the same one, as after a heartbeat | none |
/// | a put or delete record | of that transaction | `COMMIT` |
/// | the same | none: a one-phase commit or an import | `COMMITTED` |
/// | a lock is deleted or changes its kind | not committed | `ROLLBACK` |
///
/// Rollback records are not used, because a rollback at another transaction's commit ts has none.
record WriteDecoder(
    LockTable locks, PairClassifier classifier, RowReader reader, Listener listener) {
  interface Listener {
    /// @param row may read the engine
    void onRow(Key key, Supplier<Row> row);
  }

  /// Takes values first, then records, then locks, whatever their order in the write.
  void decode(List<Mutation> write) {
    var longValues = new HashMap<Key, byte[]>();
    for (var mutation : write) {
      if (mutation instanceof Mutation.Put(var family, var key, var value)
          && family == ColumnFamily.DEFAULT) {
        longValues.put(Key.of(key), value);
      }
    }
    for (var mutation : write) {
      if (mutation instanceof Mutation.Put(var family, var key, var value)
          && family == ColumnFamily.WRITE
          && classifier.hasTxnShape(family, key)) {
        onRecord(key, WriteRecord.decode(key, value), longValues);
      }
    }
    for (var mutation : write) {
      switch (mutation) {
        case Mutation.Put(var family, var key, var value)
            when family == ColumnFamily.LOCK && classifier.hasTxnShape(family, key) ->
            onLock(Key.of(key), Lock.decode(Key.of(key), value), longValues);
        case Mutation.Delete(var family, var key) when family == ColumnFamily.LOCK ->
            rollBack(Key.of(key));
        default -> {}
      }
    }
  }

  private void onRecord(byte[] versionKey, WriteRecord record, Map<Key, byte[]> longValues) {
    // A GC fence marks an old commit that a rollback has rewritten.
    if (!record.kind().isChange() || record.gcFence() != null) {
      return;
    }
    var key = StoredKeys.key(versionKey);
    long commitTs = StoredKeys.timestamp(versionKey);
    var held = locks.get(key);
    if (held != null && held.startTs() == record.startTs()) {
      locks.remove(key);
      listener.onRow(key, () -> RowReader.commit(key, commitTs, record, held.generation()));
    } else {
      listener.onRow(
          key,
          () ->
              reader.committed(
                  key,
                  commitTs,
                  record,
                  longValues.get(Key.of(StoredKeys.version(key, record.startTs())))));
    }
  }

  private void onLock(Key key, Lock lock, Map<Key, byte[]> longValues) {
    var held = LockTable.Held.of(lock);
    if (!LockTable.FILTER.matches(lock)) {
      rollBack(key);
    } else if (!held.equals(locks.get(key))) {
      locks.put(key, held);
      listener.onRow(
          key,
          () ->
              reader.prewrite(
                  key, lock, longValues.get(Key.of(StoredKeys.version(key, lock.startTs())))));
    }
  }

  private void rollBack(Key key) {
    var held = locks.get(key);
    if (held != null) {
      locks.remove(key);
      listener.onRow(key, () -> RowReader.rollback(key, held.startTs(), held.source()));
    }
  }
}
