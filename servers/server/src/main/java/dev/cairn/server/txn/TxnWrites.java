package dev.cairn.server.txn;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.RegionLockResolver;
import dev.cairn.mvcc.command.AcquirePessimisticLock;
import dev.cairn.mvcc.command.BatchRollback;
import dev.cairn.mvcc.command.CheckSecondaryLocks;
import dev.cairn.mvcc.command.CheckTxnStatus;
import dev.cairn.mvcc.command.Cleanup;
import dev.cairn.mvcc.command.Commit;
import dev.cairn.mvcc.command.Flush;
import dev.cairn.mvcc.command.PessimisticRollback;
import dev.cairn.mvcc.command.Prewrite;
import dev.cairn.mvcc.command.QuerySecondaryLocks;
import dev.cairn.mvcc.command.ResolveLock;
import dev.cairn.mvcc.command.TxnHeartBeat;
import dev.cairn.server.handler.RequestHandler;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.FlushResponse;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;

/// Creates the [TxnWriteHandler] of each transactional write from its `mvcc` command.
final class TxnWrites {
  private TxnWrites() {}

  static RequestHandler<PrewriteRequest, PrewriteResponse> prewrite(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_prewrite",
        PrewriteRequest::getContext,
        Prewrite::new,
        error -> PrewriteResponse.newBuilder().setRegionError(error).build());
  }

  static RequestHandler<CommitRequest, CommitResponse> commit(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_commit",
        CommitRequest::getContext,
        Commit::new,
        error -> CommitResponse.newBuilder().setRegionError(error).build());
  }

  static RequestHandler<BatchRollbackRequest, BatchRollbackResponse> batchRollback(
      TxnWriteAdmission write) {
    return new RollbackHandler<>(
        write,
        _ -> Timestamps.MAX,
        decisions ->
            new TxnWriteHandler<>(
                write,
                "kv_batch_rollback",
                BatchRollbackRequest::getContext,
                request -> new BatchRollback(request, decisions),
                error -> BatchRollbackResponse.newBuilder().setRegionError(error).build()));
  }

  static RequestHandler<CleanupRequest, CleanupResponse> cleanup(TxnWriteAdmission write) {
    var handler =
        new RollbackHandler<CleanupRequest, CleanupResponse>(
            write,
            CleanupRequest::getCurrentTs,
            decisions ->
                new TxnWriteHandler<>(
                    write,
                    "kv_cleanup",
                    CleanupRequest::getContext,
                    request -> new Cleanup(request, decisions),
                    error -> CleanupResponse.newBuilder().setRegionError(error).build()));
    return new CleanupHandler(handler, write);
  }

  static RequestHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus(
      TxnWriteAdmission write) {
    return new StatusQueries.PrimaryHandler(
        new RollbackHandler<>(
            write,
            CheckTxnStatusRequest::getCurrentTs,
            decisions ->
                new TxnWriteHandler<>(
                    write,
                    "kv_check_txn_status",
                    CheckTxnStatusRequest::getContext,
                    request -> new CheckTxnStatus(request, decisions),
                    error -> CheckTxnStatusResponse.newBuilder().setRegionError(error).build())),
        write);
  }

  static RequestHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse>
      checkSecondaryLocks(TxnWriteAdmission write) {
    return new StatusQueries.SecondaryHandler(
        new TxnWriteHandler<>(
            write,
            "kv_check_secondary_locks",
            StatusQueries::context,
            request ->
                StatusQueries.isQuery(request)
                    ? new QuerySecondaryLocks(request)
                    : new CheckSecondaryLocks(request),
            error -> CheckSecondaryLocksResponse.newBuilder().setRegionError(error).build()),
        write.transactions());
  }

  static RequestHandler<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_txn_heart_beat",
        TxnHeartBeatRequest::getContext,
        TxnHeartBeat::new,
        error -> TxnHeartBeatResponse.newBuilder().setRegionError(error).build());
  }

  static RequestHandler<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_pessimistic_lock",
        PessimisticLockRequest::getContext,
        AcquirePessimisticLock::new,
        error -> PessimisticLockResponse.newBuilder().setRegionError(error).build());
  }

  static RequestHandler<PessimisticRollbackRequest, PessimisticRollbackResponse>
      pessimisticRollback(TxnWriteAdmission write, RegionLockResolver lockResolver) {
    return new TxnWriteHandler<>(
        write,
        "kv_pessimistic_rollback",
        PessimisticRollbackRequest::getContext,
        PessimisticRollback::new,
        error -> PessimisticRollbackResponse.newBuilder().setRegionError(error).build(),
        lockResolver::pessimisticRollback);
  }

  static RequestHandler<ResolveLockRequest, ResolveLockResponse> resolveLock(
      TxnWriteAdmission write, RegionLockResolver lockResolver) {
    return new RollbackHandler<>(
        write,
        _ -> Timestamps.MAX,
        decisions ->
            new TxnWriteHandler<>(
                write,
                "kv_resolve_lock",
                ResolveLockRequest::getContext,
                request -> ResolveLock.ofKeys(request, decisions),
                error -> ResolveLockResponse.newBuilder().setRegionError(error).build(),
                (address, request, done) ->
                    lockResolver.resolve(address, ResolveLock.commits(request), decisions, done)));
  }

  static RequestHandler<FlushRequest, FlushResponse> flush(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_flush",
        FlushRequest::getContext,
        Flush::new,
        error -> FlushResponse.newBuilder().setRegionError(error).build());
  }
}
