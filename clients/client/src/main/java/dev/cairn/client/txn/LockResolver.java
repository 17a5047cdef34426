package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.rpc.txn.DamagedTxnException;
import dev.cairn.rpc.txn.DecidedTxns;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.rpc.txn.TxnStatusResolver;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;

/// Resolves blocking locks: asks [TxnStatusResolver] for their transaction's status and, if that
/// has finished, has [LockRemover] commit or roll them back. The calls of a client share one status
/// check of a dead transaction, and one request for each of its Regions. Thread-safe.
final class LockResolver {
  private static final int PAGE_LOCKS = 1_024;

  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final LockRemover remover;
  private final DecidedTxns decidedTxns = new DecidedTxns();

  /// The running status checks of transactions that may be dead, by start ts.
  private final Map<Long, CompletableFuture<Boolean>> checks = new ConcurrentSkipListMap<>();

  LockResolver(RegionRequestSender sender) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
    this.remover = new LockRemover(sender, decidedTxns);
  }

  /// Resolves locks for a reader. They are removed in the background, since the status is enough to
  /// continue.
  TxnStatus resolveForRead(TxnLocks txn, long readTs, CallDeadline deadline) {
    long now = sender.timestamp(deadline);
    var status = status(txn, readTs, now, deadline);
    if (status instanceof TxnStatus.Decided decided) {
      long commitTs = decided.commitTs();
      sender.runInBackground(
          () -> remover.remove(txn, commitTs, txn.mayHaveMore(commitTs, now), deadline));
    }
    return status;
  }

  /// Resolves locks for a writer, which cannot bypass them.
  TxnStatus resolve(TxnLocks txn, CallDeadline deadline) {
    return resolve(txn, false, deadline);
  }

  /// The same. With `wholeRegions`, even a small transaction's other locks in those Regions go too.
  TxnStatus resolve(TxnLocks txn, boolean wholeRegions, CallDeadline deadline) {
    long now = sender.timestamp(deadline);
    var status = status(txn, 0, now, deadline);
    if (status instanceof TxnStatus.Decided decided) {
      long commitTs = decided.commitTs();
      deadline.recordError(lockedBy(txn, "a finished transaction, whose locks are being removed"));
      remover.remove(txn, commitTs, wholeRegions || txn.mayHaveMore(commitTs, now), deadline);
    }
    return status;
  }

  private TxnStatus status(TxnLocks txn, long readerTs, long now, CallDeadline deadline) {
    var lock = txn.checked();
    var own = new CompletableFuture<Boolean>();
    boolean mayBeDead = LockInfos.hasExpired(lock, now) || txn.isLarge();
    var other = mayBeDead ? checks.putIfAbsent(txn.startTs(), own) : null;
    try {
      if (other != null) {
        var unused = sender.await(other, sender.router().speculationOf(deadline));
      }
      TxnStatus status = decidedTxns.get(lock);
      if (status == null) {
        status = new TxnStatusResolver<>(new StatusRpcs(deadline), readerTs, now).resolve(lock);
        decidedTxns.add(lock, status, now);
      }
      if (status instanceof TxnStatus.Alive) {
        deadline.recordError(lockedBy(txn, "a running transaction"));
      }
      return status;
    } finally {
      checks.remove(txn.startTs(), own);
      own.complete(true);
    }
  }

  private static String lockedBy(TxnLocks txn, String holder) {
    return "key " + KeyErrorMapper.formatKey(txn.checked().getKey()) + " is locked by " + holder;
  }

  /// Resolves locks as if all time had passed: their transaction is rolled back unless it has
  /// committed. A pessimistic primary lock gets a rollback record too, or its owner could still
  /// commit.
  TxnStatus expire(TxnLocks txn, CallDeadline deadline) {
    var status =
        new TxnStatusResolver<>(new StatusRpcs(deadline), 0, Timestamps.MAX)
            .resolve(txn.checked().toBuilder().setLockType(Op.Lock).build());
    if (status instanceof TxnStatus.Decided decided) {
      remover.remove(txn, decided.commitTs(), true, deadline);
    }
    return status;
  }

  /// Scans a range for put and delete locks, and resolves those of each transaction that has
  /// finished or expired. Ends early if a store is still removing them.
  void resolveInRange(ScanCursor range, CallDeadline deadline) {
    long maxStartTs = sender.timestamp(deadline);
    var running = new HashSet<Long>();
    var finished = new HashSet<Long>();
    var scanner = new LockScanner(sender, range, PAGE_LOCKS);
    boolean isRemoving = false;
    while (!scanner.isDone() && !isRemoving) {
      for (var txn :
          TxnLocks.byTransaction(LockScanner.changes(scanner.next(maxStartTs, deadline)))) {
        if (running.contains(txn.startTs())) {
          if (txn.locks().size() == PAGE_LOCKS) {
            // It may have millions of locks. Until it ends, only older ones hold back a watch.
            maxStartTs = txn.startTs() - 1;
          }
        } else if (resolve(txn, true, deadline) instanceof TxnStatus.Decided) {
          isRemoving |= !finished.add(txn.startTs());
        } else {
          running.add(txn.startTs());
        }
      }
    }
  }

  static RejectedException unresolvable(LockInfo lock, KeyError error) {
    return new RejectedException(
        "cannot resolve the lock on key "
            + KeyErrorMapper.formatKey(lock.getKey())
            + ": "
            + KeyErrorMapper.format(error),
        error.getCairnIsDamaged() ? new DamagedTxnException(error) : null);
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
