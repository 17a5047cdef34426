package dev.cairn.server.grpc;

import dev.cairn.server.txn.TxnHandlers;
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

/// The transactional request handlers with their duration metrics.
record TimedTxnHandlers(
    TimedHandler<GetRequest, GetResponse> get,
    TimedHandler<BatchGetRequest, BatchGetResponse> batchGet,
    TimedHandler<ScanRequest, ScanResponse> scan,
    TimedHandler<PrewriteRequest, PrewriteResponse> prewrite,
    TimedHandler<CommitRequest, CommitResponse> commit,
    TimedHandler<BatchRollbackRequest, BatchRollbackResponse> batchRollback,
    TimedHandler<CleanupRequest, CleanupResponse> cleanup,
    TimedHandler<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus,
    TimedHandler<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> checkSecondaryLocks,
    TimedHandler<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat,
    TimedHandler<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock,
    TimedHandler<PessimisticRollbackRequest, PessimisticRollbackResponse> pessimisticRollback,
    TimedHandler<ResolveLockRequest, ResolveLockResponse> resolveLock,
    TimedHandler<ScanLockRequest, ScanLockResponse> scanLock,
    TimedHandler<DeleteRangeRequest, DeleteRangeResponse> deleteRange,
    TimedHandler<MvccGetByKeyRequest, MvccGetByKeyResponse> getByKey,
    TimedHandler<MvccGetByStartTsRequest, MvccGetByStartTsResponse> getByStartTs,
    TimedHandler<GetLockWaitInfoRequest, GetLockWaitInfoResponse> lockWaitInfo,
    TimedHandler<FlushRequest, FlushResponse> flush,
    TimedHandler<BufferBatchGetRequest, BufferBatchGetResponse> bufferBatchGet,
    TimedHandler<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse>
        prepareFlashback,
    TimedHandler<FlashbackToVersionRequest, FlashbackToVersionResponse> flashback,
    TimedHandler<BroadcastTxnStatusRequest, BroadcastTxnStatusResponse> broadcastStatus) {
  static TimedTxnHandlers of(TxnHandlers txn, GrpcMetrics metrics) {
    return new TimedTxnHandlers(
        TimedHandler.of(txn.get(), metrics),
        TimedHandler.of(txn.batchGet(), metrics),
        TimedHandler.of(txn.scan(), metrics),
        TimedHandler.of(txn.prewrite(), metrics),
        TimedHandler.of(txn.commit(), metrics),
        TimedHandler.of(txn.batchRollback(), metrics),
        TimedHandler.of(txn.cleanup(), metrics),
        TimedHandler.of(txn.checkTxnStatus(), metrics),
        TimedHandler.of(txn.checkSecondaryLocks(), metrics),
        TimedHandler.of(txn.heartBeat(), metrics),
        TimedHandler.of(txn.pessimisticLock(), metrics),
        TimedHandler.of(txn.pessimisticRollback(), metrics),
        TimedHandler.of(txn.resolveLock(), metrics),
        TimedHandler.of(txn.scanLock(), metrics),
        TimedHandler.of(txn.deleteRange(), metrics),
        TimedHandler.of(txn.getByKey(), metrics),
        TimedHandler.of(txn.getByStartTs(), metrics),
        TimedHandler.of(txn.lockWaitInfo(), metrics),
        TimedHandler.of(txn.flush(), metrics),
        TimedHandler.of(txn.bufferBatchGet(), metrics),
        TimedHandler.of(txn.prepareFlashback(), metrics),
        TimedHandler.of(txn.flashback(), metrics),
        TimedHandler.of(txn.broadcastStatus(), metrics));
  }
}
