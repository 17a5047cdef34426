package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.Lock;
import java.util.List;
import kvproto.kvrpcpb.AlreadyExist;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.AssertionFailed;
import kvproto.kvrpcpb.CommitTsExpired;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PrimaryMismatch;
import kvproto.kvrpcpb.TxnLockNotFound;
import kvproto.kvrpcpb.TxnNotFound;
import kvproto.kvrpcpb.WriteConflict;
import org.jspecify.annotations.Nullable;

/// Builds `KeyError` messages. Clients act on the fields, and on the text only where noted.
public final class KeyErrors {
  private KeyErrors() {}

  /// The key is locked by another transaction.
  public static KeyError locked(Key key, Lock lock) {
    return KeyError.newBuilder().setLocked(Wire.lockInfo(key, lock)).build();
  }

  /// The transaction must abort, for a reason without a dedicated field.
  public static KeyError abort(String why) {
    return KeyError.newBuilder().setAbort(why).build();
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
                .setKey(Wire.client(key))
                .setPrimary(Wire.wrap(primary))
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
        .setAlreadyExist(AlreadyExist.newBuilder().setKey(Wire.client(key)))
        .build();
  }

  static KeyError commitTsExpired(Key key, Lock lock, long commitTs) {
    return KeyError.newBuilder()
        .setCommitTsExpired(
            CommitTsExpired.newBuilder()
                .setStartTs(lock.startTs())
                .setAttemptedCommitTs(commitTs)
                .setKey(Wire.client(key))
                .setMinCommitTs(lock.minCommitTs()))
        .build();
  }

  static KeyError txnNotFound(Key primary, long startTs) {
    return KeyError.newBuilder()
        .setTxnNotFound(
            TxnNotFound.newBuilder().setStartTs(startTs).setPrimaryKey(Wire.client(primary)))
        .build();
  }

  /// The lock to commit is missing: the transaction was rolled back. Old clients match only the
  /// text.
  static KeyError lockNotFound(Key key, long startTs, long commitTs) {
    return KeyError.newBuilder()
        .setTxnLockNotFound(TxnLockNotFound.newBuilder().setKey(Wire.client(key)))
        .setRetryable(
            "Txn(Mvcc(TxnLockNotFound { start_ts: %s, commit_ts: %s, key: %s }))"
                .formatted(Long.toUnsignedString(startTs), Long.toUnsignedString(commitTs), key))
        .build();
  }

  /// A rollback failed because the transaction is committed.
  static KeyError committed(Key key, long startTs, Version version) {
    return abort(
        "Txn(Mvcc(Committed { start_ts: %s, commit_ts: %s, key: %s }))"
            .formatted(
                Long.toUnsignedString(startTs), Long.toUnsignedString(version.commitTs()), key));
  }

  /// The first wait of `cycle` would close a cycle. The wait chain starts at that wait's lock
  /// holder and ends with the rejected wait.
  public static KeyError deadlock(List<LockWaits.Edge> circle) {
    var refused = circle.getFirst();
    var closing = circle.getLast();
    var deadlock =
        Deadlock.newBuilder()
            .setLockTs(refused.holder())
            .setLockKey(Wire.client(refused.key()))
            .setDeadlockKey(Wire.client(closing.key()))
            .setDeadlockKeyHash(Wire.hash(closing.key()));
    circle.stream().skip(1).map(Wire::waiting).forEach(deadlock::addWaitChain);
    deadlock.addWaitChain(Wire.waiting(refused));
    return KeyError.newBuilder().setDeadlock(deadlock).build();
  }

  static KeyError pessimisticLockNotFound(Key key, long startTs, String why) {
    return abort(
        "Txn(Mvcc(PessimisticLockNotFound { start_ts: %s, key: %s, reason: %s }))"
            .formatted(Long.toUnsignedString(startTs), key, why));
  }

  static KeyError lockOfAnotherKind(Key key, Lock lock, String wanted) {
    return abort(
        "Txn(Mvcc(LockTypeNotMatch { start_ts: %s, key: %s })): found a %s lock, expected %s"
            .formatted(Long.toUnsignedString(lock.startTs()), key, lock.kind(), wanted));
  }

  static KeyError primaryMismatch(Key key, Lock lock) {
    return KeyError.newBuilder()
        .setPrimaryMismatch(PrimaryMismatch.newBuilder().setLockInfo(Wire.lockInfo(key, lock)))
        .build();
  }

  static KeyError assertionFailed(
      Key key, long startTs, Assertion assertion, @Nullable Version found) {
    var failed =
        AssertionFailed.newBuilder()
            .setStartTs(startTs)
            .setKey(Wire.client(key))
            .setAssertion(assertion);
    if (found != null) {
      failed.setExistingStartTs(found.record().startTs()).setExistingCommitTs(found.commitTs());
    }
    return KeyError.newBuilder().setAssertionFailed(failed).build();
  }
}
