package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.read.KeyDamage;
import dev.cairn.mvcc.read.KeyDamage.LockState;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import kvproto.kvrpcpb.KeyError;

/// Makes damaged keys usable again, and leaves intact ones unchanged. The response is an error
/// message, empty on success.
///
/// | damage | repair |
/// |---|---|
/// | a lock or write record cannot be decoded | It is removed. |
/// | the value of a lock is missing | The lock becomes that of a deletion. |
/// | the committed value is lost | The key is deleted, unless it is locked. |
///
/// The deletion is a new version, committed as by 1PC. Change feeds and the log backup therefore
/// see it, and a log that has the lost value still restores it.
///
/// @param startTs a new timestamp from PD
public record RepairRecords(List<Key> keys, long startTs) implements Command<String> {
  /// Replaces the corrupt record of a key that cannot be deleted yet. Its lock can then be
  /// resolved, and reads still fail instead of returning an older value. The GC fence marks it as
  /// no new commit.
  private static final WriteRecord LOST_VALUE =
      new WriteRecord(WriteRecord.Kind.PUT, 0, null, false, 0L, LastChange.UNKNOWN, 0);

  public RepairRecords {
    keys = keys.stream().distinct().toList();
  }

  @Override
  public boolean needsMaxTsSync() {
    return true;
  }

  @Override
  public String run(MvccTxn txn) {
    for (var key : keys) {
      var damage = txn.reader().damage(key);
      if (damage != null) {
        repair(txn, damage);
      }
    }
    return "";
  }

  private void repair(MvccTxn txn, KeyDamage damage) {
    var key = damage.key();
    var future =
        damage.corruptWrites().stream().filter(ts -> Timestamps.isAfter(ts, startTs)).toList();
    if (!future.isEmpty()) {
      // No transaction has written these, so the version below them is not outdated.
      future.forEach(timestamp -> txn.removeWrite(key, timestamp));
      return;
    }
    Lock lock = null;
    if (damage.lock() == LockState.CORRUPT) {
      txn.removeCorruptLock(key);
    } else {
      lock = txn.lock(key);
    }
    for (long timestamp : damage.corruptWrites()) {
      if (lock != null && damage.isValueLost()) {
        txn.putWrite(key, timestamp, LOST_VALUE);
      } else {
        txn.removeWrite(key, timestamp);
      }
    }
    if (lock != null && damage.lock() == LockState.VALUE_MISSING) {
      txn.writeLock(key, lock.asDeletion());
    } else if (lock == null && damage.isValueLost()) {
      delete(txn, key, Timestamps.max(startTs, damage.newestTs()));
    }
  }

  private void delete(MvccTxn txn, Key key, long afterTs) {
    var lock = Lock.of(Lock.Kind.DELETE, Key.of(StoredKeys.clientKey(key)), startTs);
    long commitTs =
        txn.lockGuard()
            .put(key, afterTs, earliest -> lock.minCommitTs(earliest).build())
            .minCommitTs();
    if (!txn.isMaxTsReliable()) {
      throw new MaxTsNotSyncedException();
    }
    txn.putWrite(key, commitTs, WriteRecord.of(WriteRecord.Kind.DELETE, startTs, null));
  }

  @Override
  public String errorResponse(KeyError error) {
    return error.getAbort();
  }
}
