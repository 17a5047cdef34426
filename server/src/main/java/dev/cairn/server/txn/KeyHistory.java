package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.command.Wire;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.read.Versions;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import kvproto.kvrpcpb.MvccInfo;
import kvproto.kvrpcpb.MvccLock;
import kvproto.kvrpcpb.MvccValue;
import kvproto.kvrpcpb.MvccWrite;
import kvproto.kvrpcpb.Op;

/// Builds the `MvccInfo` of a key for debugging: its lock, write records and values.
final class KeyHistory {
  private KeyHistory() {}

  static MvccInfo of(Snapshot snapshot, Key key) {
    var info = MvccInfo.newBuilder();
    try (var versions = new Versions(snapshot)) {
      var lock = versions.lock(key);
      if (lock != null) {
        info.setLock(lock(lock));
      }
      var version = versions.newest(key, Timestamps.MAX);
      while (version != null) {
        info.addWrites(write(version));
        version = versions.older(key);
      }
    }
    var values =
        new KeyRange(
            Key.of(StoredKeys.version(key, Timestamps.MAX)),
            Key.of(StoredKeys.version(key, 0)).next());
    try (var cursor = snapshot.cursor(ColumnFamily.DEFAULT, values)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        info.addValues(
            MvccValue.newBuilder()
                .setStartTs(StoredKeys.timestamp(cursor.key()))
                .setValue(Wire.wrap(cursor.value())));
      }
    }
    return info.build();
  }

  private static MvccLock lock(Lock lock) {
    var message =
        MvccLock.newBuilder()
            .setType(Wire.op(lock))
            .setStartTs(lock.startTs())
            .setPrimary(Wire.wrap(lock.primary().bytes()))
            .setTtl(lock.ttlMillis())
            .setForUpdateTs(lock.forUpdateTs())
            .setTxnSize(lock.txnSize())
            .setUseAsyncCommit(lock.isAsyncCommit())
            .addAllRollbackTs(lock.rollbacks())
            .setLastChangeTs(lock.lastChange().timestamp())
            .setVersionsToLastChange(lock.lastChange().versions());
    byte[] value = lock.shortValue();
    if (value != null) {
      message.setShortValue(Wire.wrap(value));
    }
    var secondaries = lock.secondaries();
    if (secondaries != null) {
      secondaries.forEach(secondary -> message.addSecondaries(Wire.wrap(secondary.bytes())));
    }
    return message.build();
  }

  private static MvccWrite write(Version version) {
    CommitRecord record = version.record();
    var message =
        MvccWrite.newBuilder()
            .setType(
                switch (record.kind()) {
                  case PUT -> Op.Put;
                  case DELETE -> Op.Del;
                  case LOCK -> Op.Lock;
                  case ROLLBACK -> Op.Rollback;
                })
            .setStartTs(record.startTs())
            .setCommitTs(version.commitTs())
            .setHasOverlappedRollback(record.overlapsRollback())
            .setLastChangeTs(record.lastChange().timestamp())
            .setVersionsToLastChange(record.lastChange().versions());
    byte[] value = record.shortValue();
    if (value != null) {
      message.setShortValue(Wire.wrap(value));
    }
    Long fence = record.fence();
    if (fence != null) {
      message.setHasGcFence(true).setGcFence(fence);
    }
    return message.build();
  }
}
