package dev.cairn.server.grpc;

import dev.cairn.server.txn.TxnOperations;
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
record ServedTxn(
    Served<GetRequest, GetResponse> get,
    Served<BatchGetRequest, BatchGetResponse> batchGet,
    Served<ScanRequest, ScanResponse> scan,
    Served<PrewriteRequest, PrewriteResponse> prewrite,
    Served<CommitRequest, CommitResponse> commit,
    Served<BatchRollbackRequest, BatchRollbackResponse> batchRollback,
    Served<CleanupRequest, CleanupResponse> cleanup,
    Served<CheckTxnStatusRequest, CheckTxnStatusResponse> checkTxnStatus,
    Served<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> checkSecondaryLocks,
    Served<TxnHeartBeatRequest, TxnHeartBeatResponse> heartBeat,
    Served<PessimisticLockRequest, PessimisticLockResponse> pessimisticLock,
    Served<PessimisticRollbackRequest, PessimisticRollbackResponse> pessimisticRollback,
    Served<ResolveLockRequest, ResolveLockResponse> resolveLock,
    Served<ScanLockRequest, ScanLockResponse> scanLock,
    Served<DeleteRangeRequest, DeleteRangeResponse> deleteRange,
    Served<MvccGetByKeyRequest, MvccGetByKeyResponse> getByKey,
    Served<MvccGetByStartTsRequest, MvccGetByStartTsResponse> getByStartTs,
    Served<GetLockWaitInfoRequest, GetLockWaitInfoResponse> lockWaitInfo,
    Served<FlushRequest, FlushResponse> flush,
    Served<BufferBatchGetRequest, BufferBatchGetResponse> bufferBatchGet,
    Served<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse> prepareFlashback,
    Served<FlashbackToVersionRequest, FlashbackToVersionResponse> flashback,
    Served<BroadcastTxnStatusRequest, BroadcastTxnStatusResponse> broadcastStatus) {
  static ServedTxn of(TxnOperations txn, GrpcMetrics metrics) {
    return new ServedTxn(
        Served.of(txn.get(), metrics),
        Served.of(txn.batchGet(), metrics),
        Served.of(txn.scan(), metrics),
        Served.of(txn.prewrite(), metrics),
        Served.of(txn.commit(), metrics),
        Served.of(txn.batchRollback(), metrics),
        Served.of(txn.cleanup(), metrics),
        Served.of(txn.checkTxnStatus(), metrics),
        Served.of(txn.checkSecondaryLocks(), metrics),
        Served.of(txn.heartBeat(), metrics),
        Served.of(txn.pessimisticLock(), metrics),
        Served.of(txn.pessimisticRollback(), metrics),
        Served.of(txn.resolveLock(), metrics),
        Served.of(txn.scanLock(), metrics),
        Served.of(txn.deleteRange(), metrics),
        Served.of(txn.getByKey(), metrics),
        Served.of(txn.getByStartTs(), metrics),
        Served.of(txn.lockWaitInfo(), metrics),
        Served.of(txn.flush(), metrics),
        Served.of(txn.bufferBatchGet(), metrics),
        Served.of(txn.prepareFlashback(), metrics),
        Served.of(txn.flashback(), metrics),
        Served.of(txn.broadcastStatus(), metrics));
  }
}
