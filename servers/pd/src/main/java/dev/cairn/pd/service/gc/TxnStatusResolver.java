package dev.cairn.pd.service.gc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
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
record TxnStatusResolver(LockResolverClient client) {
  /// The status of a transaction.
  sealed interface TxnStatus {
    /// The transaction has committed or rolled back.
    ///
    /// @param commitTs 0 if it was rolled back
    record Decided(long commitTs) implements TxnStatus {}

    /// The transaction's client is still running it.
    record Alive() implements TxnStatus {}
  }

  /// The status of the transaction that owns `lock`, which must not be pessimistic. `now` is a
  /// fresh timestamp.
  TxnStatus resolveStatus(LockInfo lock, long now) throws IOException {
    // Leave an unexpired transaction alone: its primary key may not be prewritten yet, and checking
    // it would write a rollback record.
    return hasExpired(lock, now) ? checkPrimary(lock, now, false) : new TxnStatus.Alive();
  }

  private TxnStatus checkPrimary(LockInfo lock, long now, boolean forceSyncCommit)
      throws IOException {
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setPrimaryKey(lock.getPrimaryLock())
            .setLockTs(lock.getLockVersion())
            .setCurrentTs(now)
            .setRollbackIfNotExist(true)
            .setForceSyncCommit(forceSyncCommit)
            .build();
    var response = client.check(locate(lock.getPrimaryLock()), request);
    throwOnError(lock, response.hasError(), response.getError());
    if (!response.hasLockInfo()) {
      return new TxnStatus.Decided(response.getCommitVersion());
    }
    var primary = response.getLockInfo();
    return primary.getUseAsyncCommit() && !forceSyncCommit && hasExpired(primary, now)
        ? checkSecondaries(primary, now)
        : new TxnStatus.Alive();
  }

  private TxnStatus checkSecondaries(LockInfo primary, long now) throws IOException {
    long commitTs = primary.getMinCommitTs();
    for (var key : primary.getSecondariesList()) {
      var request =
          CheckSecondaryLocksRequest.newBuilder()
              .addKeys(key)
              .setStartVersion(primary.getLockVersion())
              .build();
      var response = client.check(locate(key), request);
      throwOnError(primary, response.hasError(), response.getError());
      if (response.getLocksCount() == 0) {
        return new TxnStatus.Decided(response.getCommitTs());
      }
      var lock = response.getLocks(0);
      if (!lock.getUseAsyncCommit()) {
        // The client fell back from async commit to 2PC, so the primary key decides.
        return checkPrimary(primary, now, true);
      }
      if (Long.compareUnsigned(lock.getMinCommitTs(), commitTs) > 0) {
        commitTs = lock.getMinCommitTs();
      }
    }
    return new TxnStatus.Decided(commitTs);
  }

  private LockResolverClient.RegionLocation locate(ByteString key) throws IOException {
    return client.locate(Key.of(MemComparable.encode(key.toByteArray())));
  }

  private static boolean hasExpired(LockInfo lock, long now) {
    return Timestamps.physicalMillis(lock.getLockVersion()) + lock.getLockTtl()
        < Timestamps.physicalMillis(now);
  }

  private static void throwOnError(LockInfo lock, boolean hasError, KeyError error)
      throws IOException {
    if (hasError) {
      throw new IOException(
          "cannot determine the status of transaction %s: %s"
              .formatted(Long.toUnsignedString(lock.getLockVersion()), error.toString().strip()));
    }
  }
}
