package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import java.util.List;
import kvproto.kvrpcpb.AlreadyExist;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.AssertionFailed;
import kvproto.kvrpcpb.CommitTsExpired;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PrimaryMismatch;
import kvproto.kvrpcpb.SharedLockLost;
import kvproto.kvrpcpb.TxnLockNotFound;
import kvproto.kvrpcpb.TxnNotFound;
import kvproto.kvrpcpb.WriteConflict;
import org.jspecify.annotations.Nullable;

/// Builds `KeyError` messages. Clients act on the fields, and on the text only where noted.
public final class KeyErrors {
  private static final String LOCK_NOT_FOUND = "Txn(Mvcc(PessimisticLockNotFound";
  private static final String LOCK_ROLLED_BACK = "Txn(Mvcc(PessimisticLockRolledBack";

  private KeyErrors() {}

  /// The key is locked by another transaction.
  public static KeyError locked(Key key, Lock lock) {
    return KeyError.newBuilder().setLocked(TxnProtoConverter.lockInfo(key, lock)).build();
  }

  /// The transaction must abort, for a reason without a dedicated field.
  public static KeyError abort(String message) {
    return KeyError.newBuilder().setAbort(message).build();
  }

  /// Cairn's client then repeats the request with half of the keys.
  public static KeyError responseTooLarge(long bytesMax) {
    return abort("the response would exceed " + bytesMax + " bytes; request fewer keys at once");
  }

  /// A record that the command needs cannot be read until it is repaired.
  public static KeyError damaged(RecordException cause) {
    return abort(cause.getMessage() + RecordException.ADVICE).toBuilder()
        .setCairnIsDamaged(true)
        .build();
  }

  /// A lock wait was shed. client-go returns this error at once. After ServerIsBusy it would sleep
  /// until its caller's deadline, and then take the store for unreachable.
  public static KeyError lockQueueTooLong() {
    return KeyError.newBuilder()
        .setRetryable("lock wait queue is too long; run the transaction again")
        .build();
  }

  /// A write conflict. Old clients match only the text.
  public static KeyError conflict(
      Key key, long startTs, byte[] primary, Version version, WriteConflict.Reason reason) {
    return KeyError.newBuilder()
        .setConflict(
            WriteConflict.newBuilder()
                .setStartTs(startTs)
                .setConflictTs(version.record().startTs())
                .setConflictCommitTs(version.commitTs())
                .setKey(TxnProtoConverter.toClientKey(key))
                .setPrimary(TxnProtoConverter.wrap(primary))
                .setReason(reason))
        .setRetryable(
            "Txn(Mvcc(WriteConflict { start_ts: %s, conflict_commit_ts: %s, key: %s, reason: %s }))"
                .formatted(
                    Long.toUnsignedString(startTs),
                    Long.toUnsignedString(version.commitTs()),
                    key,
                    reason))
        .build();
  }

  static KeyError alreadyExists(Key key) {
    return KeyError.newBuilder()
        .setAlreadyExist(AlreadyExist.newBuilder().setKey(TxnProtoConverter.toClientKey(key)))
        .build();
  }

  static KeyError commitTsExpired(Key key, Lock lock, long commitTs) {
    return KeyError.newBuilder()
        .setCommitTsExpired(
            CommitTsExpired.newBuilder()
                .setStartTs(lock.startTs())
                .setAttemptedCommitTs(commitTs)
                .setKey(TxnProtoConverter.toClientKey(key))
                .setMinCommitTs(lock.minCommitTs()))
        .build();
  }

  static KeyError txnNotFound(Key primary, long startTs) {
    return KeyError.newBuilder()
        .setTxnNotFound(
            TxnNotFound.newBuilder()
                .setStartTs(startTs)
                .setPrimaryKey(TxnProtoConverter.toClientKey(primary)))
        .build();
  }

  /// The lock to commit is missing: the transaction was rolled back. Old clients match only the
  /// text.
  static KeyError lockNotFound(Key key, long startTs, long commitTs) {
    return KeyError.newBuilder()
        .setTxnLockNotFound(TxnLockNotFound.newBuilder().setKey(TxnProtoConverter.toClientKey(key)))
        .setRetryable(
            "Txn(Mvcc(TxnLockNotFound { start_ts: %s, commit_ts: %s, key: %s }))"
                .formatted(Long.toUnsignedString(startTs), Long.toUnsignedString(commitTs), key))
        .build();
  }

  /// A rollback failed because the transaction is committed.
  static KeyError committed(Key key, long startTs, long commitTs) {
    return abort(
        "Txn(Mvcc(Committed { start_ts: %s, commit_ts: %s, key: %s }))"
            .formatted(Long.toUnsignedString(startTs), Long.toUnsignedString(commitTs), key));
  }

  /// The first wait of `cycle` would close a cycle. The wait chain starts at that wait's lock
  /// holder and ends with the rejected wait.
  public static KeyError deadlock(List<WaiterManager.Edge> cycle) {
    var rejected = cycle.getFirst();
    var closing = cycle.getLast();
    var deadlock =
        Deadlock.newBuilder()
            .setLockTs(rejected.holder())
            .setLockKey(TxnProtoConverter.toClientKey(rejected.key()))
            .setDeadlockKey(TxnProtoConverter.toClientKey(closing.key()))
            .setDeadlockKeyHash(TxnProtoConverter.keyHash(closing.key()));
    cycle.stream().skip(1).map(TxnProtoConverter::convertWait).forEach(deadlock::addWaitChain);
    deadlock.addWaitChain(TxnProtoConverter.convertWait(rejected));
    return KeyError.newBuilder().setDeadlock(deadlock).build();
  }

  static KeyError pessimisticLockNotFound(Key key, long startTs, String message) {
    return abort(
        "%s { start_ts: %s, key: %s, reason: %s }))"
            .formatted(LOCK_NOT_FOUND, Long.toUnsignedString(startTs), key, message));
  }

  static KeyError pessimisticLockRolledBack(Key key, long startTs) {
    return abort(
        "%s { start_ts: %s, key: %s }))"
            .formatted(LOCK_ROLLED_BACK, Long.toUnsignedString(startTs), key));
  }

  /// Whether a pessimistic lock is missing or rolled back. The protocol has only texts for that.
  public static boolean isLostPessimisticLock(KeyError error) {
    return error.getAbort().startsWith(LOCK_NOT_FOUND)
        || error.getAbort().startsWith(LOCK_ROLLED_BACK);
  }

  /// The transaction's shared lock was removed while it waited to make the lock exclusive.
  static KeyError sharedLockLost(Key key, long startTs) {
    return KeyError.newBuilder()
        .setSharedLockLost(
            SharedLockLost.newBuilder()
                .setKey(TxnProtoConverter.toClientKey(key))
                .setStartTs(startTs))
        .build();
  }

  static KeyError lockTypeNotMatch(Key key, Lock lock, String expected) {
    return abort(
        "Txn(Mvcc(LockTypeNotMatch { start_ts: %s, key: %s })): found a %s lock, expected %s"
            .formatted(Long.toUnsignedString(lock.startTs()), key, lock.kind(), expected));
  }

  static KeyError primaryMismatch(Key key, Lock lock) {
    return KeyError.newBuilder()
        .setPrimaryMismatch(
            PrimaryMismatch.newBuilder().setLockInfo(TxnProtoConverter.lockInfo(key, lock)))
        .build();
  }

  static KeyError assertionFailed(
      Key key, long startTs, Assertion assertion, @Nullable Version found) {
    var failed =
        AssertionFailed.newBuilder()
            .setStartTs(startTs)
            .setKey(TxnProtoConverter.toClientKey(key))
            .setAssertion(assertion);
    if (found != null) {
      failed.setExistingStartTs(found.record().startTs()).setExistingCommitTs(found.commitTs());
    }
    return KeyError.newBuilder().setAssertionFailed(failed).build();
  }
}
