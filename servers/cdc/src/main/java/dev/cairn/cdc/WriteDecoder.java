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
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// Turns one applied write into rows.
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
///
/// @param locks those of the write's keys before it; updated as it is decoded
record WriteDecoder(
    Map<Key, ChangeLock> locks,
    PairClassifier classifier,
    RowReader reader,
    Consumer<Change> listener) {
  /// @param before the lock that is replaced or removed, if any
  /// @param after the lock that is written, if any
  /// @param row may read the engine
  record Change(
      Key key, @Nullable ChangeLock before, @Nullable ChangeLock after, Supplier<Row> row) {}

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
      listener.accept(
          new Change(
              key, held, null, () -> RowReader.commit(key, commitTs, record, held.generation())));
    } else {
      byte[] value = longValues.get(Key.of(StoredKeys.version(key, record.startTs())));
      listener.accept(
          new Change(key, null, null, () -> reader.committed(key, commitTs, record, value)));
    }
  }

  private void onLock(Key key, Lock lock, Map<Key, byte[]> longValues) {
    var held = ChangeLock.of(lock);
    if (!ChangeLock.FILTER.matches(lock)) {
      rollBack(key);
    } else if (!held.equals(locks.get(key))) {
      byte[] value = longValues.get(Key.of(StoredKeys.version(key, lock.startTs())));
      listener.accept(
          new Change(key, locks.put(key, held), held, () -> reader.prewrite(key, lock, value)));
    }
  }

  private void rollBack(Key key) {
    var held = locks.remove(key);
    if (held != null) {
      listener.accept(
          new Change(
              key, held, null, () -> RowReader.rollback(key, held.startTs(), held.source())));
    }
  }
}
