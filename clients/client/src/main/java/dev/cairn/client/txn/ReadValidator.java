package dev.cairn.client.txn;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.routing.CallDeadline;
import kvproto.kvrpcpb.LockInfo;

/// Checks that a transaction's reads have the same results at its commit ts. It then behaves as if
/// it had run entirely at that ts. The results are final, because a read makes every later commit
/// get a higher ts. See docs/internals/serializable.md.
record ReadValidator(
    RegionRequestSender sender,
    LockResolver resolver,
    long startTs,
    RecordedReads reads,
    LockWaitLimit lockWaits) {
  /// Call it after all prewrites. Throws [ConflictException] if the transaction must not commit.
  void validate(long commitTs, CallDeadline deadline) {
    long begunNanos = sender.nanos();
    reads.validate(() -> {
      var gcSafeFor = Snapshot.GC_LIFE_TIME_MIN.minusNanos(sender.nanos() - begunNanos);
      var snapshot =
          new Snapshot(
              sender.within(deadline),
              resolver,
              deadline.remaining(),
              commitTs,
              gcSafeFor,
              this::beforeWait);
      snapshot.ignoreLocksOf(startTs);
      return snapshot;
    });
  }

  /// The holder may be waiting for a lock of this transaction. As in a prewrite, only the younger
  /// of the two waits.
  private void beforeWait(LockInfo lock) {
    if (lock.getLockVersion() > startTs) {
      reads.onConflict(lock.getKey(), /* hasYielded= */ true);
      throw new ConflictException(
          "read conflict: another transaction is committing a change of key "
              + KeyErrorMapper.formatKey(lock.getKey()),
          null);
    }
    lockWaits.check(lock.getKey());
  }
}
