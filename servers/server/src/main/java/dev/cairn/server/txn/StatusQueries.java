package dev.cairn.server.txn;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.time.Duration;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ResolveLockRequest;

/// The forms of CheckTxnStatus, CheckSecondaryLocks, Cleanup and ResolveLock for callers that may
/// not write. They decide no transaction. ResolveLock removes the locks of one that is already
/// decided.
///
/// Clients expect these calls to end an expired transaction, and retry at once if it is still
/// there. So the responses are also made to slow them down.
///
/// A query may be forwarded to another store, so it is marked in the request itself, by the
/// `cairn_query_*` fields or its request source. A store that does not know them writes nothing
/// either.
public final class StatusQueries {
  /// Delays a response after which clients retry at once, because they expect the lock to be gone.
  public static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /// The remaining TTL that is reported for a lock which the caller cannot remove.
  private static final long REPORTED_TTL_MILLIS = 60_000;

  private StatusQueries() {}

  /// Without a current ts no lock has expired, and without a caller's ts no commit is pushed.
  public static CheckTxnStatusRequest of(CheckTxnStatusRequest check) {
    long callerTs = check.getCallerStartTs();
    return CheckTxnStatusRequest.newBuilder()
        .setContext(check.getContext())
        .setPrimaryKey(check.getPrimaryKey())
        .setLockTs(check.getLockTs())
        .setCallerStartTs(Timestamps.isConcrete(callerTs) ? 0 : callerTs)
        .setCairnQueryCurrentTs(check.getCurrentTs())
        .setCairnQueryRollbackIfNotExist(check.getRollbackIfNotExist())
        .setCairnQueryForceSyncCommit(check.getForceSyncCommit())
        .build();
  }

  /// The query reports all locks or the recorded outcome, and otherwise a retryable error.
  public static CheckSecondaryLocksRequest of(CheckSecondaryLocksRequest check) {
    return CheckSecondaryLocksRequest.newBuilder()
        .setContext(check.getContext().toBuilder().clearRegionId())
        .addAllKeys(check.getKeysList())
        .setStartVersion(check.getStartVersion())
        .setCairnQueryRegionId(check.getContext().getRegionId())
        .build();
  }

  /// A store that does not know the query finds no Region.
  static CleanupRequest of(CleanupRequest cleanup) {
    return cleanup.toBuilder().setContext(marked(cleanup.getContext()).clearRegionId()).build();
  }

  /// A store that does not know the query refuses its commit ts.
  static ResolveLockRequest of(ResolveLockRequest resolve) {
    return resolve.toBuilder()
        .setContext(marked(resolve.getContext()))
        .setCommitVersion(1)
        .clearTxnInfos()
        .build();
  }

  private static Context.Builder marked(Context context) {
    return context.toBuilder().setRequestSource(RequestSources.QUERY);
  }

  static boolean isQuery(CheckSecondaryLocksRequest request) {
    return request.hasCairnQueryRegionId();
  }

  /// The context of a request that may be a query.
  static Context context(CheckSecondaryLocksRequest request) {
    return isQuery(request)
        ? request.getContext().toBuilder().setRegionId(request.getCairnQueryRegionId()).build()
        : request.getContext();
  }

  /// Adapts the responses of `delegate` to queries.
  record PrimaryHandler(
      RequestHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> delegate,
      TxnWriteAdmission write)
      implements ForwardingHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> {
    @Override
    public void handle(
        CheckTxnStatusRequest request, ResponseCallback<CheckTxnStatusResponse> callback) {
      delegate.handle(
          request,
          request.hasCairnQueryCurrentTs()
              ? response -> send(request, asRunning(request, response), callback)
              : callback);
    }

    /// Checks the secondary keys of an expired async commit, which older clients cannot.
    private void send(
        CheckTxnStatusRequest query,
        CheckTxnStatusResponse running,
        ResponseCallback<CheckTxnStatusResponse> callback) {
      var lock = running.getLockInfo();
      if (!lock.getUseAsyncCommit()
          || query.getCairnQueryForceSyncCommit()
          || query.getContext().getRequestSource().equals(RequestSources.VERIFIED)
          || !LockInfos.hasExpired(lock, query.getCairnQueryCurrentTs())) {
        callback.send(running);
        return;
      }
      var _ =
          write
              .decider()
              .query(lock)
              .whenComplete((status, _) -> {
                if (status instanceof TxnStatus.Decided(long commitTs)) {
                  callback.send(
                      CheckTxnStatusResponse.newBuilder().setCommitVersion(commitTs).build());
                } else {
                  write.transactions().runAfter(RETRY_DELAY, () -> callback.send(running));
                }
              });
    }

    /// Reports a transaction that another caller would have rolled back as running.
    private static CheckTxnStatusResponse asRunning(
        CheckTxnStatusRequest query, CheckTxnStatusResponse response) {
      long elapsed =
          Timestamps.physicalMillis(query.getCairnQueryCurrentTs())
              - Timestamps.physicalMillis(query.getLockTs());
      long ttl = Math.max(0, elapsed) + REPORTED_TTL_MILLIS;
      if (response.getError().hasTxnNotFound() && query.getCairnQueryRollbackIfNotExist()) {
        // client-rust accepts a TTL only together with a lock.
        var lock =
            LockInfo.newBuilder()
                .setKey(query.getPrimaryKey())
                .setPrimaryLock(query.getPrimaryKey())
                .setLockVersion(query.getLockTs())
                .setLockTtl(ttl);
        return CheckTxnStatusResponse.newBuilder().setLockTtl(ttl).setLockInfo(lock).build();
      }
      if (!response.hasLockInfo()) {
        return response;
      }
      // An async commit must be seen to expire, so that the caller checks the secondary locks. A
      // TTL of 0 would mean that there is no lock.
      boolean isAsync =
          response.getLockInfo().getUseAsyncCommit() && !query.getCairnQueryForceSyncCommit();
      long ttlMin = isAsync ? 1 : ttl;
      return Long.compareUnsigned(response.getLockTtl(), ttlMin) < 0
          ? response.toBuilder().setLockTtl(ttlMin).build()
          : response;
    }
  }

  /// Adapts the responses of `delegate` to queries.
  record SecondaryHandler(
      RequestHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> delegate,
      TxnScheduler scheduler)
      implements ForwardingHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> {
    private static final String UNDECIDED =
        "an async commit transaction is undecided, and only a client with write access can end it";

    @Override
    public void handle(
        CheckSecondaryLocksRequest request,
        ResponseCallback<CheckSecondaryLocksResponse> callback) {
      delegate.handle(
          request, isQuery(request) ? response -> send(request, response, callback) : callback);
    }

    private void send(
        CheckSecondaryLocksRequest query,
        CheckSecondaryLocksResponse response,
        ResponseCallback<CheckSecondaryLocksResponse> callback) {
      if (response.getError().hasTxnNotFound()) {
        // Clients back off on this error, and keep their routing.
        var notReady = new RegionError.ReadIndexNotReady(context(query).getRegionId(), UNDECIDED);
        var error = ErrorMapper.regionError(notReady).toBuilder().setMessage(UNDECIDED);
        callback.send(response.toBuilder().setRegionError(error).build());
      } else if (response.equals(CheckSecondaryLocksResponse.getDefaultInstance())) {
        // Rolled back. client-go does not read past such a lock.
        scheduler.runAfter(RETRY_DELAY, () -> callback.send(response));
      } else {
        callback.send(response);
      }
    }
  }
}
