package dev.cairn.server.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.raw.RawHandlers;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionHandlers;
import dev.cairn.server.txn.TxnHandlers;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;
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
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.GetHealthFeedbackResponse;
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
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchDeleteResponse;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawBatchScanResponse;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawCASResponse;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawCoprocessorResponse;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRangeResponse;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawDeleteResponse;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetKeyTTLResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.kvrpcpb.SplitRegionResponse;
import kvproto.kvrpcpb.StoreSafeTSRequest;
import kvproto.kvrpcpb.StoreSafeTSResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;

/// Implements `tikvpb.Tikv`: raw, transactional and coprocessor requests, unary and in
/// BatchCommands, Region splits, and the Raft streams between stores. Other methods return
/// UNIMPLEMENTED.
public final class TikvService extends TikvGrpc.TikvImplBase {
  private final TimedRawHandlers raw;
  private final TimedTxnHandlers txn;
  private final TimedHandler<Request, Response> coprocessor;
  private final TimedHandler<SplitRegionRequest, SplitRegionResponse> splitRegion;
  private final TimedHandler<UnsafeDestroyRangeRequest, UnsafeDestroyRangeResponse> destroyRange;
  private final TimedHandler<StoreSafeTSRequest, StoreSafeTSResponse> safeTimestamp;
  private final TimedHandler<GetHealthFeedbackRequest, GetHealthFeedbackResponse> health;
  private final RaftInbound raft;
  private final ClusterIdCheck cluster;
  private final LoadTracking load;
  private final UndeterminedCommits undetermined = new UndeterminedCommits();
  private final BatchCommandsDispatcher batchCommands;
  private final Consumer<RuntimeException> onUnexpected;

  /// Tracks and reports the store's load.
  ///
  /// @param percent 0 to 100, reported to BatchCommands clients
  /// @param responseQuota the quota of unsent responses
  /// @param feedback the slow score, reported to the same clients
  /// @param inFlight requests that wait for a response
  /// @param clock times the feedback
  public record LoadTracking(
      IntSupplier percent,
      ResponseMemoryQuota responseQuota,
      HealthFeedbackSource feedback,
      InFlightRequests inFlight,
      Clock clock) {}

  /// The request handlers.
  public record Handlers(
      RawHandlers raw,
      TxnHandlers txn,
      RequestHandler<Request, Response> coprocessor,
      RegionHandlers regions) {}

  /// @param onUnexpected receives exceptions that a request threw; the request fails with INTERNAL
  public TikvService(
      long clusterId,
      Handlers handlers,
      RaftInbound raft,
      GrpcMetrics metrics,
      LoadTracking load,
      Consumer<RuntimeException> onUnexpected) {
    this.raw = TimedRawHandlers.of(handlers.raw(), metrics);
    this.txn = TimedTxnHandlers.of(handlers.txn(), metrics);
    this.coprocessor = TimedHandler.of(handlers.coprocessor(), metrics);
    this.splitRegion = TimedHandler.of(handlers.regions().split(), metrics);
    this.destroyRange = TimedHandler.of(handlers.regions().destroyRange(), metrics);
    this.safeTimestamp = TimedHandler.of(handlers.regions().safeTimestamp(), metrics);
    this.health = TimedHandler.of(handlers.regions().health(), metrics);
    this.raft = raft;
    this.cluster = new ClusterIdCheck(clusterId);
    this.load = load;
    this.batchCommands =
        new BatchCommandsDispatcher(
            BatchCommandBinding.table(raw, txn, coprocessor, health), cluster, load, onUnexpected);
    this.onUnexpected = onUnexpected;
  }

  private <Q, R> void serve(TimedHandler<Q, R> handler, Q request, StreamObserver<R> observer) {
    var context = handler.operation().context(request);
    Status refused = cluster.validate(context);
    if (refused != null) {
      observer.onError(refused.asRuntimeException());
      return;
    }
    var responder = new UnaryResponder<>(observer, load.responseQuota(), handler.timer(), context);
    Consumer<Status> abort =
        status -> {
          undetermined.onAbort(request, status);
          observer.onError(status.asRuntimeException());
        };
    var inFlight = load.inFlight().begin(context.getRegionId(), abort);
    ResponseCallback<R> out =
        response -> {
          if (!inFlight.finish()) {
            return;
          }
          var failure = undetermined.unaryFailure(request, response);
          if (failure == null) {
            responder.send(Refusals.visible(response));
          } else {
            responder.fail(failure, response);
          }
        };
    var callback =
        ResponseCallback.cancellable(() -> responder.isCancelled() || inFlight.isFinished(), out);
    try {
      responder.stages().during(() -> handler.operation().handle(request, callback));
      inFlight.track();
    } catch (RuntimeException bug) {
      if (inFlight.finish()) {
        abort.accept(Status.INTERNAL.withDescription(bug.toString()));
      }
      onUnexpected.accept(bug);
    }
  }

  @Override
  public void splitRegion(
      SplitRegionRequest request, StreamObserver<SplitRegionResponse> observer) {
    serve(splitRegion, request, observer);
  }

  @Override
  public void unsafeDestroyRange(
      UnsafeDestroyRangeRequest request, StreamObserver<UnsafeDestroyRangeResponse> observer) {
    serve(destroyRange, request, observer);
  }

  @Override
  public void getStoreSafeTS(
      StoreSafeTSRequest request, StreamObserver<StoreSafeTSResponse> observer) {
    serve(safeTimestamp, request, observer);
  }

  @Override
  public void getHealthFeedback(
      GetHealthFeedbackRequest request, StreamObserver<GetHealthFeedbackResponse> observer) {
    serve(health, request, observer);
  }

  @Override
  public void broadcastTxnStatus(
      BroadcastTxnStatusRequest request, StreamObserver<BroadcastTxnStatusResponse> observer) {
    serve(txn.broadcastStatus(), request, observer);
  }

  @Override
  public void kvGet(GetRequest request, StreamObserver<GetResponse> observer) {
    serve(txn.get(), request, observer);
  }

  @Override
  public void kvBatchGet(BatchGetRequest request, StreamObserver<BatchGetResponse> observer) {
    serve(txn.batchGet(), request, observer);
  }

  @Override
  public void kvScan(ScanRequest request, StreamObserver<ScanResponse> observer) {
    serve(txn.scan(), request, observer);
  }

  @Override
  public void kvPrewrite(PrewriteRequest request, StreamObserver<PrewriteResponse> observer) {
    serve(txn.prewrite(), request, observer);
  }

  @Override
  public void kvCommit(CommitRequest request, StreamObserver<CommitResponse> observer) {
    serve(txn.commit(), request, observer);
  }

  @Override
  public void kvBatchRollback(
      BatchRollbackRequest request, StreamObserver<BatchRollbackResponse> observer) {
    serve(txn.batchRollback(), request, observer);
  }

  @Override
  public void kvCleanup(CleanupRequest request, StreamObserver<CleanupResponse> observer) {
    serve(txn.cleanup(), request, observer);
  }

  @Override
  public void kvCheckTxnStatus(
      CheckTxnStatusRequest request, StreamObserver<CheckTxnStatusResponse> observer) {
    serve(txn.checkTxnStatus(), request, observer);
  }

  @Override
  public void kvCheckSecondaryLocks(
      CheckSecondaryLocksRequest request, StreamObserver<CheckSecondaryLocksResponse> observer) {
    serve(txn.checkSecondaryLocks(), request, observer);
  }

  @Override
  public void kvTxnHeartBeat(
      TxnHeartBeatRequest request, StreamObserver<TxnHeartBeatResponse> observer) {
    serve(txn.heartBeat(), request, observer);
  }

  @Override
  public void kvPessimisticLock(
      PessimisticLockRequest request, StreamObserver<PessimisticLockResponse> observer) {
    serve(txn.pessimisticLock(), request, observer);
  }

  @Override
  public void kVPessimisticRollback(
      PessimisticRollbackRequest request, StreamObserver<PessimisticRollbackResponse> observer) {
    serve(txn.pessimisticRollback(), request, observer);
  }

  @Override
  public void kvResolveLock(
      ResolveLockRequest request, StreamObserver<ResolveLockResponse> observer) {
    serve(txn.resolveLock(), request, observer);
  }

  @Override
  public void kvScanLock(ScanLockRequest request, StreamObserver<ScanLockResponse> observer) {
    serve(txn.scanLock(), request, observer);
  }

  @Override
  public void kvDeleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    serve(txn.deleteRange(), request, observer);
  }

  @Override
  public void kvFlush(FlushRequest request, StreamObserver<FlushResponse> observer) {
    serve(txn.flush(), request, observer);
  }

  @Override
  public void kvBufferBatchGet(
      BufferBatchGetRequest request, StreamObserver<BufferBatchGetResponse> observer) {
    serve(txn.bufferBatchGet(), request, observer);
  }

  @Override
  public void kvPrepareFlashbackToVersion(
      PrepareFlashbackToVersionRequest request,
      StreamObserver<PrepareFlashbackToVersionResponse> observer) {
    serve(txn.prepareFlashback(), request, observer);
  }

  @Override
  public void kvFlashbackToVersion(
      FlashbackToVersionRequest request, StreamObserver<FlashbackToVersionResponse> observer) {
    serve(txn.flashback(), request, observer);
  }

  @Override
  public void mvccGetByKey(
      MvccGetByKeyRequest request, StreamObserver<MvccGetByKeyResponse> observer) {
    serve(txn.getByKey(), request, observer);
  }

  @Override
  public void mvccGetByStartTs(
      MvccGetByStartTsRequest request, StreamObserver<MvccGetByStartTsResponse> observer) {
    serve(txn.getByStartTs(), request, observer);
  }

  @Override
  public void getLockWaitInfo(
      GetLockWaitInfoRequest request, StreamObserver<GetLockWaitInfoResponse> observer) {
    serve(txn.lockWaitInfo(), request, observer);
  }

  @Override
  public void rawGet(RawGetRequest request, StreamObserver<RawGetResponse> observer) {
    serve(raw.get(), request, observer);
  }

  @Override
  public void rawBatchGet(
      RawBatchGetRequest request, StreamObserver<RawBatchGetResponse> observer) {
    serve(raw.batchGet(), request, observer);
  }

  @Override
  public void rawPut(RawPutRequest request, StreamObserver<RawPutResponse> observer) {
    serve(raw.put(), request, observer);
  }

  @Override
  public void rawBatchPut(
      RawBatchPutRequest request, StreamObserver<RawBatchPutResponse> observer) {
    serve(raw.batchPut(), request, observer);
  }

  @Override
  public void rawDelete(RawDeleteRequest request, StreamObserver<RawDeleteResponse> observer) {
    serve(raw.delete(), request, observer);
  }

  @Override
  public void rawBatchDelete(
      RawBatchDeleteRequest request, StreamObserver<RawBatchDeleteResponse> observer) {
    serve(raw.batchDelete(), request, observer);
  }

  @Override
  public void rawDeleteRange(
      RawDeleteRangeRequest request, StreamObserver<RawDeleteRangeResponse> observer) {
    serve(raw.deleteRange(), request, observer);
  }

  @Override
  public void rawScan(RawScanRequest request, StreamObserver<RawScanResponse> observer) {
    serve(raw.scan(), request, observer);
  }

  @Override
  public void rawBatchScan(
      RawBatchScanRequest request, StreamObserver<RawBatchScanResponse> observer) {
    serve(raw.batchScan(), request, observer);
  }

  @Override
  public void rawChecksum(
      RawChecksumRequest request, StreamObserver<RawChecksumResponse> observer) {
    serve(raw.checksum(), request, observer);
  }

  @Override
  public void coprocessor(Request request, StreamObserver<Response> observer) {
    serve(coprocessor, request, observer);
  }

  /// Responds like a TiKV without coprocessor plugins.
  @Override
  public void rawCoprocessor(
      RawCoprocessorRequest request, StreamObserver<RawCoprocessorResponse> observer) {
    observer.onNext(
        RawCoprocessorResponse.newBuilder().setError("Coprocessor plugin is disabled!").build());
    observer.onCompleted();
  }

  @Override
  public void rawCompareAndSwap(RawCASRequest request, StreamObserver<RawCASResponse> observer) {
    serve(raw.compareAndSwap(), request, observer);
  }

  @Override
  public void rawGetKeyTTL(
      RawGetKeyTTLRequest request, StreamObserver<RawGetKeyTTLResponse> observer) {
    serve(raw.getKeyTtl(), request, observer);
  }

  @Override
  public StreamObserver<BatchCommandsRequest> batchCommands(
      StreamObserver<BatchCommandsResponse> observer) {
    return batchCommands.open((ServerCallStreamObserver<BatchCommandsResponse>) observer);
  }

  @Override
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
    return raft.raft(done);
  }

  @Override
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
    return raft.batchRaft(done);
  }

  @Override
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
    return raft.snapshot(done);
  }
}
