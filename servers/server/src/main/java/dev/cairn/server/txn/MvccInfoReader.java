package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import kvproto.kvrpcpb.MvccInfo;
import kvproto.kvrpcpb.MvccLock;
import kvproto.kvrpcpb.MvccValue;
import kvproto.kvrpcpb.MvccWrite;
import kvproto.kvrpcpb.Op;

/// Builds the `MvccInfo` of a key for debugging: its lock, write records and values.
final class MvccInfoReader {
  private MvccInfoReader() {}

  static MvccInfo of(Snapshot snapshot, Key key) {
    var info = MvccInfo.newBuilder();
    try (var versions = new MvccReader(snapshot)) {
      var lock = versions.loadLock(key);
      if (lock != null) {
        info.setLock(lock(lock));
      }
    }
    var allVersions =
        new KeyRange(
            Key.of(StoredKeys.version(key, Timestamps.MAX)),
            Key.of(StoredKeys.version(key, 0)).next());
    try (var cursor = TxnCursor.writes(snapshot, allVersions)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] versionKey = cursor.key();
        var record = WriteRecord.decode(versionKey, cursor.value());
        info.addWrites(write(new Version(StoredKeys.timestamp(versionKey), record)));
      }
    }
    try (var cursor = snapshot.cursor(ColumnFamily.DEFAULT, allVersions)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        info.addValues(
            MvccValue.newBuilder()
                .setStartTs(StoredKeys.timestamp(cursor.key()))
                .setValue(TxnProtoConverter.wrap(cursor.value())));
      }
    }
    return info.build();
  }

  /// Only the write record of the latest put or deletion, if there is one.
  static MvccInfo latestChange(Snapshot snapshot, Key key) {
    try (var versions = new MvccReader(snapshot)) {
      var change = versions.getPutOrDelete(key, Timestamps.MAX);
      return change == null
          ? MvccInfo.getDefaultInstance()
          : MvccInfo.newBuilder().addWrites(write(change)).build();
    }
  }

  /// The message has room for one transaction, so a shared lock shows its oldest holder.
  private static MvccLock lock(Lock stored) {
    var lock = stored.holders().getFirst();
    var message =
        MvccLock.newBuilder()
            .setType(TxnProtoConverter.lockType(stored))
            .setStartTs(lock.startTs())
            .setPrimary(TxnProtoConverter.wrap(lock.primary().bytes()))
            .setTtl(lock.ttlMillis())
            .setForUpdateTs(lock.forUpdateTs())
            .setTxnSize(lock.txnSize())
            .setUseAsyncCommit(lock.isAsyncCommit())
            .addAllRollbackTs(lock.rollbacks())
            .setLastChangeTs(lock.lastChange().timestamp())
            .setVersionsToLastChange(lock.lastChange().versions());
    byte[] value = lock.shortValue();
    if (value != null) {
      message.setShortValue(TxnProtoConverter.wrap(value));
    }
    var secondaries = lock.secondaries();
    if (secondaries != null) {
      secondaries.forEach(
          secondary -> message.addSecondaries(TxnProtoConverter.wrap(secondary.bytes())));
    }
    return message.build();
  }

  private static MvccWrite write(Version version) {
    WriteRecord record = version.record();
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
            .setHasOverlappedRollback(record.hasOverlappedRollback())
            .setLastChangeTs(record.lastChange().timestamp())
            .setVersionsToLastChange(record.lastChange().versions());
    byte[] value = record.shortValue();
    if (value != null) {
      message.setShortValue(TxnProtoConverter.wrap(value));
    }
    Long fence = record.gcFence();
    if (fence != null) {
      message.setHasGcFence(true).setGcFence(fence);
    }
    return message.build();
  }
}
