package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.net.txn.DamagedTxnException;
import dev.cairn.net.txn.LockInfos;
import dev.cairn.net.txn.TxnStatus;
import dev.cairn.net.txn.TxnStatusResolver;
import java.util.HashSet;
import java.util.List;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;

/// Resolves a blocking lock: asks [TxnStatusResolver] for its transaction's status and, if that has
/// finished, commits or rolls back the lock.
final class LockResolver {
  private static final int SCANNED_LOCKS_MAX = 1_024;

  private final RegionRequestSender sender;
  private final RegionGroups regions;

  LockResolver(RegionRequestSender sender) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
  }

  /// Resolves a lock. For a reader the lock is removed in the background, since the status is
  /// enough to continue.
  ///
  /// @param readerTs the read ts; 0 for a writer, which cannot bypass locks
  TxnStatus resolve(LockInfo lock, long readerTs, CallDeadline deadline) {
    long now = sender.timestamp(deadline);
    var txnStatus = new TxnStatusResolver<>(new StatusRpcs(deadline), readerTs, now).resolve(lock);
    if (txnStatus instanceof TxnStatus.Alive) {
      deadline.recordError(
          "key " + KeyErrorMapper.formatKey(lock.getKey()) + " is locked by a running transaction");
    }
    if (txnStatus instanceof TxnStatus.Decided decided) {
      long commitTs = decided.commitTs();
      if (readerTs == 0) {
        removeLock(lock, commitTs, deadline);
      } else {
        sender.runInBackground(() -> removeLock(lock, commitTs, deadline));
      }
    }
    return txnStatus;
  }

  /// Resolves a lock for a writer, together with those that its holders have on `keys`, which lie
  /// in one Region. Returns false if a holder is still running.
  boolean resolveAmong(
      LockInfo lock, RegionLocation location, List<ByteString> keys, CallDeadline deadline) {
    boolean isFree = true;
    for (var holder : LockInfos.holders(lock)) {
      if (!(resolve(holder, 0, deadline) instanceof TxnStatus.Decided decided)) {
        isFree = false;
      } else if (LockInfos.isPessimistic(holder)) {
        var unused =
            sender.sendOnce(
                location,
                Rpc.PESSIMISTIC_ROLLBACK,
                context -> release(holder).setContext(context).addAllKeys(keys).build(),
                deadline);
      } else {
        resolveAll(location, holder, decided, deadline);
      }
    }
    return isFree;
  }

  /// Makes one attempt to remove all of a Region's locks of the transaction that holds `lock`.
  private void resolveAll(
      RegionLocation location, LockInfo lock, TxnStatus.Decided decided, CallDeadline deadline) {
    var unused =
        sender.sendOnce(
            location,
            Rpc.RESOLVE_LOCK,
            context ->
                ResolveLockRequest.newBuilder()
                    .setContext(context)
                    .setStartVersion(lock.getLockVersion())
                    .setCommitVersion(decided.commitTs())
                    .build(),
            deadline);
  }

  private static PessimisticRollbackRequest.Builder release(LockInfo lock) {
    return PessimisticRollbackRequest.newBuilder()
        .setStartVersion(lock.getLockVersion())
        .setForUpdateTs(lock.getLockForUpdateTs());
  }

  /// The status of a lock's transaction if all time had passed: it is rolled back unless it has
  /// committed. A pessimistic primary lock gets a rollback record too, or its owner could still
  /// commit.
  TxnStatus expire(LockInfo lock, CallDeadline deadline) {
    return new TxnStatusResolver<>(new StatusRpcs(deadline), 0, Timestamps.MAX)
        .resolve(lock.toBuilder().setLockType(Op.Lock).build());
  }

  /// Scans the range's first Region for put and delete locks, and removes all of the Region's locks
  /// of each transaction that has finished or expired.
  void resolveInRegion(ScanCursor range, CallDeadline deadline) {
    long now = sender.timestamp(deadline);
    var location = sender.locate(range, deadline);
    var found =
        sender
            .sendOnce(
                location,
                Rpc.SCAN_LOCK,
                context ->
                    ScanLockRequest.newBuilder()
                        .setContext(context)
                        .setStartKey(range.low())
                        .setEndKey(range.high())
                        .setMaxVersion(now)
                        .setLimit(SCANNED_LOCKS_MAX)
                        .build(),
                deadline)
            .response();
    var checked = new HashSet<Long>();
    for (var lock : found == null ? List.<LockInfo>of() : found.getLocksList()) {
      boolean isChange = lock.getLockType() == Op.Put || lock.getLockType() == Op.Del;
      if (isChange
          && checked.add(lock.getLockVersion())
          && resolve(lock, 0, deadline) instanceof TxnStatus.Decided decided) {
        resolveAll(location, lock, decided, deadline);
      }
    }
  }

  private static RejectedException unresolvable(LockInfo lock, KeyError error) {
    return new RejectedException(
        "cannot resolve the lock on key "
            + KeyErrorMapper.formatKey(lock.getKey())
            + ": "
            + KeyErrorMapper.format(error),
        error.getCairnIsDamaged() ? new DamagedTxnException(error) : null);
  }

  /// `commitTs` is 0 for a rollback.
  void removeLock(LockInfo lock, long commitTs, CallDeadline deadline) {
    var key = lock.getKey();
    if (LockInfos.isPessimistic(lock)) {
      var response =
          sender.sendWithRetry(
              key,
              Rpc.PESSIMISTIC_ROLLBACK,
              context -> release(lock).setContext(context).addKeys(key).build(),
              deadline);
      response.getErrorsList().forEach(error -> throwIfRefused(lock, error));
      return;
    }
    var response =
        sender.sendWithRetry(
            key,
            Rpc.RESOLVE_LOCK,
            context ->
                ResolveLockRequest.newBuilder()
                    .setContext(context)
                    .setStartVersion(lock.getLockVersion())
                    .setCommitVersion(commitTs)
                    .addKeys(key)
                    .build(),
            deadline);
    throwIfRefused(lock, response.getError());
  }

  /// Other errors mean that the lock has changed, which the caller's retry finds out.
  private static void throwIfRefused(LockInfo lock, KeyError error) {
    if (!error.getAbort().isEmpty() && !error.getAbort().startsWith("Txn(")) {
      throw unresolvable(lock, error);
    }
  }

  /// Sends the status checks of one call, with retries, and to all Regions in parallel.
  private final class StatusRpcs implements TxnStatusResolver.Rpcs<RejectedException> {
    private final CallDeadline deadline;

    StatusRpcs(CallDeadline deadline) {
      this.deadline = deadline;
    }

    @Override
    public CheckTxnStatusResponse checkPrimary(CheckTxnStatusRequest.Builder request) {
      return sender.sendWithRetry(
          request.getPrimaryKey(),
          Rpc.CHECK_TXN_STATUS,
          context -> request.setContext(context).setVerifyIsPrimary(true).build(),
          deadline);
    }

    @Override
    public void checkSecondaries(
        List<ByteString> keys, TxnStatusResolver.SecondaryCheck<RejectedException> check) {
      regions.forEachRegion(
          keys,
          deadline,
          (location, group) -> {
            var response =
                sender
                    .sendOnce(
                        location,
                        Rpc.CHECK_SECONDARIES,
                        context -> check.request(group).setContext(context).build(),
                        deadline)
                    .response();
            if (response == null) {
              return Next.RETRY;
            }
            check.add(group, response);
            return Next.DONE;
          });
    }

    @Override
    public RejectedException refusal(LockInfo lock, KeyError error) {
      return unresolvable(lock, error);
    }
  }
}
