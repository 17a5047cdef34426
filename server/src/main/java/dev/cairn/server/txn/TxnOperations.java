package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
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
import dev.cairn.mvcc.command.ResolveLock;
import dev.cairn.mvcc.command.TxnHeartBeat;
import dev.cairn.mvcc.flow.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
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
public record TxnOperations(
    Operation<GetRequest, GetResponse> get,
    Operation<BatchGetRequest, BatchGetResponse> batchGet,
    Operation<ScanRequest, ScanResponse> scan,
    Operation<PrewriteRequest, PrewriteResponse> prewrite,
    Operation<CommitRequest, CommitResponse> commit,
    Operation<BatchRollbackRequest, BatchRollbackResponse> batchRollback,
    Operation<CleanupRequest, CleanupResponse> cleanup,
    Operation<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus,
    Operation<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> checkSecondaryLocks,
    Operation<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat,
    Operation<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock,
    Operation<PessimisticRollbackRequest, PessimisticRollbackResponse> pessimisticRollback,
    Operation<ResolveLockRequest, ResolveLockResponse> resolveLock,
    Operation<ScanLockRequest, ScanLockResponse> scanLock,
    Operation<DeleteRangeRequest, DeleteRangeResponse> deleteRange,
    Operation<MvccGetByKeyRequest, MvccGetByKeyResponse> getByKey,
    Operation<MvccGetByStartTsRequest, MvccGetByStartTsResponse> getByStartTs,
    Operation<GetLockWaitInfoRequest, GetLockWaitInfoResponse> lockWaitInfo,
    Operation<FlushRequest, FlushResponse> flush,
    Operation<BufferBatchGetRequest, BufferBatchGetResponse> bufferBatchGet,
    Operation<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse> prepareFlashback,
    Operation<FlashbackToVersionRequest, FlashbackToVersionResponse> flashback,
    Operation<BroadcastTxnStatusRequest, BroadcastTxnStatusResponse> broadcastStatus) {

  /// What the handlers need besides the Regions.
  ///
  /// @param transactions runs write commands
  /// @param memory the scheduler's in-memory locks
  /// @param pool runs commands that scan a whole Region for locks
  /// @param maxTsLimit bounds the timestamps of requests
  public record Parts(
      TxnScheduler transactions,
      ConcurrencyManager memory,
      Loops.Pool pool,
      MaxTsLimit maxTsLimit) {}

  /// Creates the handlers. Writes share the Regions and the memory quota of `reading`.
  public static TxnOperations over(Reading reading, Parts parts, TxnRules rules) {
    var guard = new MaxTsGuard(parts.maxTsLimit(), reading.admission(), parts.pool());
    var read =
        new ReadParts(reading, parts.memory(), parts.transactions().latestWrites(), rules, guard);
    var write =
        new TxnWriting(parts.transactions(), reading.admission(), rules, parts.pool(), guard);
    var wholeRegion = new RegionLockResolver(reading.kv(), parts.transactions());
    var flashback = new Flashback(reading.kv(), parts.transactions());
    return new TxnOperations(
        new PastAtLeader<>(
            new KvGet(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            GetResponse::getRegionError),
        new PastAtLeader<>(
            new KvBatchGet(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            BatchGetResponse::getRegionError),
        new PastAtLeader<>(
            new KvScan(read),
            (request, context) -> request.toBuilder().setContext(context).build(),
            ScanResponse::getRegionError),
        prewrite(write),
        commit(write),
        batchRollback(write),
        cleanup(write),
        checkTxnStatus(write),
        checkSecondaryLocks(write),
        heartBeat(write),
        pessimisticLock(write),
        pessimisticRollback(write, wholeRegion),
        resolveLock(write, wholeRegion),
        new KvScanLock(read, parts.transactions().pessimisticLocks()),
        new KvDeleteRange(reading.kv(), reading.admission(), rules),
        new MvccGetByKey(read),
        new MvccGetByStartTs(read),
        new GetLockWaitInfo(parts.transactions()),
        flush(write),
        new KvBufferBatchGet(read),
        KvFlashback.prepare(write, parts.pool(), flashback),
        KvFlashback.toVersion(write, parts.pool(), flashback),
        new BroadcastTxnStatus());
  }

  private static Operation<PrewriteRequest, PrewriteResponse> prewrite(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_prewrite",
        PrewriteRequest::getContext,
        Prewrite::new,
        error -> PrewriteResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<CommitRequest, CommitResponse> commit(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_commit",
        CommitRequest::getContext,
        Commit::new,
        error -> CommitResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<BatchRollbackRequest, BatchRollbackResponse> batchRollback(
      TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_batch_rollback",
        BatchRollbackRequest::getContext,
        BatchRollback::new,
        error -> BatchRollbackResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<CleanupRequest, CleanupResponse> cleanup(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_cleanup",
        CleanupRequest::getContext,
        Cleanup::new,
        error -> CleanupResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus(
      TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_check_txn_status",
        CheckTxnStatusRequest::getContext,
        CheckTxnStatus::new,
        error -> CheckTxnStatusResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse>
      checkSecondaryLocks(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_check_secondary_locks",
        CheckSecondaryLocksRequest::getContext,
        CheckSecondaryLocks::new,
        error -> CheckSecondaryLocksResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_txn_heart_beat",
        TxnHeartBeatRequest::getContext,
        TxnHeartBeat::new,
        error -> TxnHeartBeatResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock(
      TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_pessimistic_lock",
        PessimisticLockRequest::getContext,
        AcquirePessimisticLock::new,
        error -> PessimisticLockResponse.newBuilder().setRegionError(error).build());
  }

  private static Operation<PessimisticRollbackRequest, PessimisticRollbackResponse>
      pessimisticRollback(TxnWriting write, RegionLockResolver wholeRegion) {
    return new TxnWrite<>(
        write,
        "kv_pessimistic_rollback",
        PessimisticRollbackRequest::getContext,
        PessimisticRollback::new,
        error -> PessimisticRollbackResponse.newBuilder().setRegionError(error).build(),
        wholeRegion::pessimisticRollback);
  }

  private static Operation<ResolveLockRequest, ResolveLockResponse> resolveLock(
      TxnWriting write, RegionLockResolver wholeRegion) {
    return new TxnWrite<>(
        write,
        "kv_resolve_lock",
        ResolveLockRequest::getContext,
        ResolveLock::ofKeys,
        error -> ResolveLockResponse.newBuilder().setRegionError(error).build(),
        (address, request, done) ->
            wholeRegion.resolve(address, ResolveLock.commits(request), done));
  }

  private static Operation<FlushRequest, FlushResponse> flush(TxnWriting write) {
    return new TxnWrite<>(
        write,
        "kv_flush",
        FlushRequest::getContext,
        Flush::new,
        error -> FlushResponse.newBuilder().setRegionError(error).build());
  }
}
