package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.mvcc.Flashback;
import dev.cairn.mvcc.RegionLockResolver;
import dev.cairn.mvcc.TxnScheduler;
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
import dev.cairn.mvcc.concurrency.BoundedTso;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.BroadcastTxnStatusRequest;
import kvproto.kvrpcpb.BroadcastTxnStatusResponse;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.BufferBatchGetResponse;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlashbackToVersionResponse;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.FlushResponse;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.GetLockWaitInfoResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByKeyResponse;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.MvccGetByStartTsResponse;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;

/// The handlers of all transactional requests.
public record TxnHandlers(
    RequestHandler<GetRequest, GetResponse> get,
    RequestHandler<BatchGetRequest, BatchGetResponse> batchGet,
    RequestHandler<ScanRequest, ScanResponse> scan,
    RequestHandler<PrewriteRequest, PrewriteResponse> prewrite,
    RequestHandler<CommitRequest, CommitResponse> commit,
    RequestHandler<BatchRollbackRequest, BatchRollbackResponse> batchRollback,
    RequestHandler<CleanupRequest, CleanupResponse> cleanup,
    RequestHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus,
    RequestHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> checkSecondaryLocks,
    RequestHandler<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat,
    RequestHandler<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock,
    RequestHandler<PessimisticRollbackRequest, PessimisticRollbackResponse> pessimisticRollback,
    RequestHandler<ResolveLockRequest, ResolveLockResponse> resolveLock,
    RequestHandler<ScanLockRequest, ScanLockResponse> scanLock,
    RequestHandler<DeleteRangeRequest, DeleteRangeResponse> deleteRange,
    RequestHandler<MvccGetByKeyRequest, MvccGetByKeyResponse> getByKey,
    RequestHandler<MvccGetByStartTsRequest, MvccGetByStartTsResponse> getByStartTs,
    RequestHandler<GetLockWaitInfoRequest, GetLockWaitInfoResponse> lockWaitInfo,
    RequestHandler<FlushRequest, FlushResponse> flush,
    RequestHandler<BufferBatchGetRequest, BufferBatchGetResponse> bufferBatchGet,
    RequestHandler<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse>
        prepareFlashback,
    RequestHandler<FlashbackToVersionRequest, FlashbackToVersionResponse> flashback,
    RequestHandler<BroadcastTxnStatusRequest, BroadcastTxnStatusResponse> broadcastStatus) {

  /// What the handlers need besides the Regions.
  ///
  /// @param transactions runs write commands
  /// @param memoryLocks the scheduler's in-memory locks
  /// @param pool runs commands that scan a whole Region for locks
  /// @param maxTsLimit bounds the timestamps of requests
  /// @param format decides whether shared locks may be written
  public record Dependencies(
      TxnScheduler transactions,
      ConcurrencyManager memoryLocks,
      Loops.Pool pool,
      MaxTsLimit maxTsLimit,
      FormatGate format) {}

  /// Creates the handlers. Writes share the Regions and the memory quota of `readExecutor`.
  public static TxnHandlers create(
      ReadExecutor readExecutor, Dependencies dependencies, TxnRules rules) {
    var read = readContext(readExecutor, dependencies, rules);
    var write =
        new TxnWriteAdmission(
            dependencies.transactions(),
            readExecutor.quota(),
            rules,
            dependencies.pool(),
            read.guard(),
            dependencies.format());
    var lockResolver = new RegionLockResolver(readExecutor.kv(), dependencies.transactions());
    var flashback = new Flashback(readExecutor.kv(), dependencies.transactions());
    return new TxnHandlers(
        new StaleReadFallback<>(
            new KvGet(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            GetResponse::getRegionError),
        new StaleReadFallback<>(
            new KvBatchGet(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            BatchGetResponse::getRegionError),
        new StaleReadFallback<>(
            new KvScan(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            ScanResponse::getRegionError),
        prewrite(write),
        commit(write),
        batchRollback(write),
        cleanup(write),
        new StatusQueries.PrimaryHandler(checkTxnStatus(write)),
        new StatusQueries.SecondaryHandler(checkSecondaryLocks(write), dependencies.transactions()),
        heartBeat(write),
        pessimisticLock(write),
        pessimisticRollback(write, lockResolver),
        resolveLock(write, lockResolver),
        new KvScanLock(read, dependencies.transactions().pessimisticLocks()),
        new KvDeleteRange(readExecutor.kv(), readExecutor.quota(), rules),
        new MvccGetByKey(read),
        new MvccGetByStartTs(read),
        new GetLockWaitInfo(dependencies.transactions()),
        flush(write),
        new KvBufferBatchGet(read),
        KvFlashback.prepare(write, dependencies.pool(), flashback),
        KvFlashback.toVersion(write, dependencies.pool(), flashback),
        new BroadcastTxnStatus());
  }

  static TxnReadContext readContext(
      ReadExecutor readExecutor, Dependencies dependencies, TxnRules rules) {
    var limit = dependencies.maxTsLimit();
    var tso = new BoundedTso(dependencies.transactions().timers(), limit::refresh);
    return new TxnReadContext(
        readExecutor,
        dependencies.memoryLocks(),
        dependencies.transactions().latestWrites(),
        rules,
        new MaxTsGuard(
            limit, tso, dependencies.memoryLocks(), readExecutor.quota(), dependencies.pool()));
  }

  private static RequestHandler<PrewriteRequest, PrewriteResponse> prewrite(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_prewrite",
        PrewriteRequest::getContext,
        Prewrite::new,
        error -> PrewriteResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<CommitRequest, CommitResponse> commit(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_commit",
        CommitRequest::getContext,
        Commit::new,
        error -> CommitResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<BatchRollbackRequest, BatchRollbackResponse> batchRollback(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_batch_rollback",
        BatchRollbackRequest::getContext,
        BatchRollback::new,
        error -> BatchRollbackResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<CleanupRequest, CleanupResponse> cleanup(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_cleanup",
        CleanupRequest::getContext,
        Cleanup::new,
        error -> CleanupResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_check_txn_status",
        CheckTxnStatusRequest::getContext,
        CheckTxnStatus::new,
        error -> CheckTxnStatusResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse>
      checkSecondaryLocks(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_check_secondary_locks",
        StatusQueries::context,
        request ->
            StatusQueries.isQuery(request)
                ? new QuerySecondaryLocks(request)
                : new CheckSecondaryLocks(request),
        error -> CheckSecondaryLocksResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_txn_heart_beat",
        TxnHeartBeatRequest::getContext,
        TxnHeartBeat::new,
        error -> TxnHeartBeatResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock(
      TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_pessimistic_lock",
        PessimisticLockRequest::getContext,
        AcquirePessimisticLock::new,
        error -> PessimisticLockResponse.newBuilder().setRegionError(error).build());
  }

  private static RequestHandler<PessimisticRollbackRequest, PessimisticRollbackResponse>
      pessimisticRollback(TxnWriteAdmission write, RegionLockResolver lockResolver) {
    return new TxnWriteHandler<>(
        write,
        "kv_pessimistic_rollback",
        PessimisticRollbackRequest::getContext,
        PessimisticRollback::new,
        error -> PessimisticRollbackResponse.newBuilder().setRegionError(error).build(),
        lockResolver::pessimisticRollback);
  }

  private static RequestHandler<ResolveLockRequest, ResolveLockResponse> resolveLock(
      TxnWriteAdmission write, RegionLockResolver lockResolver) {
    return new TxnWriteHandler<>(
        write,
        "kv_resolve_lock",
        ResolveLockRequest::getContext,
        ResolveLock::ofKeys,
        error -> ResolveLockResponse.newBuilder().setRegionError(error).build(),
        (address, request, done) ->
            lockResolver.resolve(address, ResolveLock.commits(request), done));
  }

  private static RequestHandler<FlushRequest, FlushResponse> flush(TxnWriteAdmission write) {
    return new TxnWriteHandler<>(
        write,
        "kv_flush",
        FlushRequest::getContext,
        Flush::new,
        error -> FlushResponse.newBuilder().setRegionError(error).build());
  }
}
