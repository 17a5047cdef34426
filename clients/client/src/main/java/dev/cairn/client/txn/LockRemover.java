package dev.cairn.client.txn;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.rpc.txn.DecidedTxns;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.RequestSources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.ResolveLockRequest;

/// Commits or rolls back the locks of finished transactions. Thread-safe.
///
/// A *Region request* has no keys, and makes the store remove all of a transaction's locks in the
/// Region. Concurrent calls share one. If it takes long, or a lock is still there afterwards, as
/// for a role that may write only a part of the Region, the locks are removed by key.
final class LockRemover {
  private static final int REMEMBERED_MAX = 4_096;
  private static final int MANY_KEYS = 256;
  private static final int WAIT_DIVISOR = 3;

  /// The store goes on with a Region request after its timeout, unless it has dropped it.
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(10);

  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final DecidedTxns decidedTxns;
  private final Cache<Scope, RegionRequest> regionRequests =
      CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// By start ts, the first for_update_ts that a Region request has released.
  private final Cache<Long, Long> firstReleased =
      CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// What a Region request removes. `forUpdateTs` is 0 unless that is only pessimistic locks.
  private record Scope(
      long startTs, ByteString primary, long forUpdateTs, long regionId, long regionVersion) {}

  private record RegionRequest(long startNanos, CompletableFuture<Boolean> hasSucceeded) {}

  /// Which locks to remove.
  ///
  /// @param lock stands for its transaction. Unless it is pessimistic, locks of all kinds go
  /// @param commitTs 0 for a rollback
  /// @param forUpdateTs pessimistic locks are released up to this
  private record Removal(LockInfo lock, long commitTs, long forUpdateTs) {}

  LockRemover(RegionRequestSender sender, DecidedTxns decidedTxns) {
    this.decidedTxns = decidedTxns;
    this.sender = sender;
    this.regions = new RegionGroups(sender);
  }

  /// Removes the locks. `commitTs` is 0 for a rollback.
  ///
  /// @param wholeRegions whether to remove the transaction's other locks in their Regions too
  void remove(TxnLocks txn, long commitTs, boolean wholeRegions, CallDeadline deadline) {
    var removal = new Removal(txn.checked(), commitTs, forUpdateTs(txn, wholeRegions));
    int primaryBytes = removal.lock().getPrimaryLock().size();
    regions.forEachRegion(
        txn.locks().stream().map(LockInfo::getKey).toList(),
        key -> key.size() + primaryBytes,
        deadline,
        (location, keys) ->
            wholeRegions && removeInRegion(location, removal, waitFor(keys, deadline))
                ? Next.DONE
                : removeKeys(location, removal, keys, deadline));
  }

  /// A running transaction may have given up a primary key, and its later locks must stay. Not
  /// every store compares the primary key, so the limit rises only after locks of several requests.
  private long forUpdateTs(TxnLocks txn, boolean wholeRegions) {
    if (!LockInfos.isPessimistic(txn.checked())) {
      return 0;
    }
    var locks = txn.locks();
    long highest = locks.stream().mapToLong(LockInfo::getLockForUpdateTs).max().orElseThrow();
    if (!wholeRegions) {
      return highest;
    }
    long first = firstReleased.asMap().computeIfAbsent(txn.startTs(), ts -> highest);
    return locks.stream().allMatch(lock -> lock.getLockForUpdateTs() == first)
        ? first
        : Math.max(highest, decidedTxns.forUpdateTsMax(txn.checked()));
  }

  /// How long to wait for a Region request. A few locks are soon removed by key, but for many that
  /// would only repeat its work.
  private CallDeadline waitFor(List<ByteString> keys, CallDeadline call) {
    return keys.size() < MANY_KEYS
        ? sender.router().speculationOf(call)
        : call.slowSpeculation(call.remaining().dividedBy(WAIT_DIVISOR));
  }

  /// Returns whether a Region request has succeeded during this call.
  private boolean removeInRegion(RegionLocation location, Removal removal, CallDeadline deadline) {
    var region = location.region();
    var scope =
        new Scope(
            removal.lock().getLockVersion(),
            removal.lock().getPrimaryLock(),
            removal.forUpdateTs(),
            region.getId(),
            region.getRegionEpoch().getVersion());
    var own = new RegionRequest(sender.nanos(), new CompletableFuture<>());
    var request =
        regionRequests
            .asMap()
            .merge(
                scope,
                own,
                (earlier, next) ->
                    next.startNanos() - earlier.startNanos() < REPEAT_AFTER.toNanos()
                        ? earlier
                        : next);
    if (!request.equals(own)) {
      var result = request.hasSucceeded();
      return !result.isDone() && sender.await(result, deadline) && result.join();
    }
    try {
      var attempt = send(location, removal, List.of(), deadline);
      if (attempt.outcome() == Attempt.Outcome.NOT_EXECUTED) {
        regionRequests.invalidate(scope);
      }
      own.hasSucceeded().complete(KeyError.getDefaultInstance().equals(attempt.response()));
    } catch (RejectedException denied) {
      // A request with keys may be allowed, and otherwise reports the reason.
    } finally {
      own.hasSucceeded().complete(false);
    }
    return own.hasSucceeded().join();
  }

  /// Other errors than an abort mean that a lock has changed, which the caller's retry finds out.
  private Next removeKeys(
      RegionLocation location, Removal removal, List<ByteString> keys, CallDeadline deadline) {
    var error = send(location, removal, keys, deadline).response();
    if (error == null) {
      return Next.RETRY;
    }
    if (!error.getAbort().isEmpty() && !error.getAbort().startsWith("Txn(")) {
      throw LockResolver.unresolvable(removal.lock(), error);
    }
    return Next.DONE;
  }

  /// The response is the key error, which is empty after a success.
  private Attempt<KeyError> send(
      RegionLocation location, Removal removal, List<ByteString> keys, CallDeadline deadline) {
    long startTs = removal.lock().getLockVersion();
    if (LockInfos.isPessimistic(removal.lock())) {
      var request =
          PessimisticRollbackRequest.newBuilder()
              .setStartVersion(startTs)
              .setForUpdateTs(removal.forUpdateTs())
              .setCairnPrimary(removal.lock().getPrimaryLock())
              .addAllKeys(keys);
      var attempt =
          sender.sendOnce(
              location,
              Rpc.PESSIMISTIC_ROLLBACK,
              context -> request.setContext(context).build(),
              deadline);
      var response = attempt.response();
      var errors = response == null ? List.<KeyError>of() : response.getErrorsList();
      return Attempt.of(
          attempt.outcome(), errors.isEmpty() ? KeyError.getDefaultInstance() : errors.get(0));
    }
    var request =
        ResolveLockRequest.newBuilder()
            .setStartVersion(startTs)
            .setCommitVersion(removal.commitTs())
            .addAllKeys(keys);
    var attempt =
        sender.sendOnce(
            location,
            Rpc.RESOLVE_LOCK,
            context ->
                request.setContext(context.setRequestSource(RequestSources.VERIFIED)).build(),
            deadline);
    var response = attempt.response();
    return Attempt.of(attempt.outcome(), response == null ? null : response.getError());
  }
}
