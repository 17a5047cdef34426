package dev.cairn.pd.collection;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.pd.tso.Timestamp;
import java.io.IOException;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;

/// Determines the status of a transaction that left locks, and rolls it back if it has expired.
///
/// | at the primary key | status |
/// |---|---|
/// | a commit or rollback record | committed or rolled back |
/// | a lock whose TTL was extended | alive |
/// | an expired lock, or nothing | rolled back |
/// | an expired async commit lock | committed if all secondary keys are locked too |
record Inquiry(Leaders leaders) {
  /// The status of a transaction.
  sealed interface Fate {
    /// The transaction has committed or rolled back.
    ///
    /// @param commitTs 0 if it was rolled back
    record Decided(long commitTs) implements Fate {}

    /// The transaction's client is still running it.
    record Alive() implements Fate {}
  }

  /// The status of the transaction that owns `lock`, which must not be pessimistic. `now` is a
  /// fresh timestamp.
  Fate ask(LockInfo lock, long now) throws IOException {
    // Leave an unexpired transaction alone: its primary key may not be prewritten yet, and checking
    // it would write a rollback record.
    return hasExpired(lock, now) ? atPrimary(lock, now, false) : new Fate.Alive();
  }

  private Fate atPrimary(LockInfo lock, long now, boolean isSynchronous) throws IOException {
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setPrimaryKey(lock.getPrimaryLock())
            .setLockTs(lock.getLockVersion())
            .setCurrentTs(now)
            .setRollbackIfNotExist(true)
            .setForceSyncCommit(isSynchronous)
            .build();
    var answer = leaders.check(find(lock.getPrimaryLock()), request);
    check(lock, answer.hasError(), answer.getError());
    if (!answer.hasLockInfo()) {
      return new Fate.Decided(answer.getCommitVersion());
    }
    var primary = answer.getLockInfo();
    return primary.getUseAsyncCommit() && !isSynchronous && hasExpired(primary, now)
        ? atSecondaries(primary, now)
        : new Fate.Alive();
  }

  private Fate atSecondaries(LockInfo primary, long now) throws IOException {
    long commitTs = primary.getMinCommitTs();
    for (var key : primary.getSecondariesList()) {
      var request =
          CheckSecondaryLocksRequest.newBuilder()
              .addKeys(key)
              .setStartVersion(primary.getLockVersion())
              .build();
      var answer = leaders.check(find(key), request);
      check(primary, answer.hasError(), answer.getError());
      if (answer.getLocksCount() == 0) {
        return new Fate.Decided(answer.getCommitTs());
      }
      var lock = answer.getLocks(0);
      if (!lock.getUseAsyncCommit()) {
        // The client fell back from async commit to 2PC, so the primary key decides.
        return atPrimary(primary, now, true);
      }
      if (Long.compareUnsigned(lock.getMinCommitTs(), commitTs) > 0) {
        commitTs = lock.getMinCommitTs();
      }
    }
    return new Fate.Decided(commitTs);
  }

  private Leaders.Place find(ByteString key) throws IOException {
    return leaders.find(Key.of(MemComparable.encode(key.toByteArray())));
  }

  private static boolean hasExpired(LockInfo lock, long now) {
    return (lock.getLockVersion() >>> Timestamp.LOGICAL_BITS) + lock.getLockTtl()
        < now >>> Timestamp.LOGICAL_BITS;
  }

  private static void check(LockInfo lock, boolean isWrong, KeyError error) throws IOException {
    if (isWrong) {
      throw new IOException(
          "cannot determine the status of transaction %s: %s"
              .formatted(Long.toUnsignedString(lock.getLockVersion()), error.toString().strip()));
    }
  }
}
