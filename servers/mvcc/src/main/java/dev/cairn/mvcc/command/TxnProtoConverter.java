package dev.cairn.mvcc.command;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import kvproto.deadlock.WaitForEntry;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;

/// Converts keys, locks and lock waits to and from their protobuf forms.
public final class TxnProtoConverter {
  private TxnProtoConverter() {}

  /// Encodes a client key as a stored key.
  public static Key toStored(ByteString clientKey) {
    return StoredKeys.of(clientKey.toByteArray());
  }

  /// Encodes client keys as stored keys, dropping duplicates.
  static SequencedSet<Key> toStored(List<ByteString> clientKeys) {
    var keys = new LinkedHashSet<Key>();
    clientKeys.forEach(key -> keys.add(toStored(key)));
    return keys;
  }

  /// Decodes a stored key to a client key.
  public static ByteString toClientKey(Key stored) {
    return wrap(StoredKeys.clientKey(stored));
  }

  /// Wraps `array` without copying; it must not be modified afterwards.
  public static ByteString wrap(byte[] array) {
    return UnsafeByteOperations.unsafeWrap(array);
  }

  /// The lock information that a client needs to resolve it. A shared lock lists its holders. Its
  /// other fields describe the oldest one, for clients that do not know shared locks.
  public static LockInfo lockInfo(Key key, Lock lock) {
    if (lock.isShared()) {
      var holders = lock.holders().stream().map(holder -> lockInfo(key, holder)).toList();
      return holders.getFirst().toBuilder()
          .setLockType(Op.SharedLock)
          .addAllSharedLockInfos(holders)
          .build();
    }
    var info =
        LockInfo.newBuilder()
            .setPrimaryLock(wrap(lock.primary().bytes()))
            .setLockVersion(lock.startTs())
            .setKey(toClientKey(key))
            .setLockTtl(lock.ttlMillis())
            .setTxnSize(lock.txnSize())
            .setLockType(lockType(lock))
            .setLockForUpdateTs(lock.forUpdateTs())
            .setUseAsyncCommit(lock.isAsyncCommit())
            .setMinCommitTs(lock.minCommitTs());
    var secondaries = lock.secondaries();
    if (secondaries != null) {
      secondaries.forEach(secondary -> info.addSecondaries(wrap(secondary.bytes())));
    }
    return info.build();
  }

  /// Encodes a wait-for edge for clients and other stores.
  public static WaitForEntry convertWait(WaiterManager.Edge edge) {
    return WaitForEntry.newBuilder()
        .setTxn(edge.waiter())
        .setWaitForTxn(edge.holder())
        .setKey(toClientKey(edge.key()))
        .setKeyHash(keyHash(edge.key()))
        .setResourceGroupTag(edge.tag())
        .build();
  }

  /// Decodes a wait-for edge from another store.
  public static WaiterManager.Edge convertWait(WaitForEntry entry) {
    return new WaiterManager.Edge(
        entry.getTxn(),
        entry.getWaitForTxn(),
        toStored(entry.getKey()),
        false,
        entry.getResourceGroupTag());
  }

  /// The hash by which clients identify the key in a deadlock error.
  public static long keyHash(Key stored) {
    return Hashing.farmHashFingerprint64().hashBytes(StoredKeys.clientKey(stored)).asLong();
  }

  /// The protobuf lock type.
  public static Op lockType(Lock lock) {
    return switch (lock.kind()) {
      case PUT -> Op.Put;
      case DELETE -> Op.Del;
      case LOCK -> Op.Lock;
      case PESSIMISTIC -> Op.PessimisticLock;
      case SHARED -> Op.SharedLock;
    };
  }
}
