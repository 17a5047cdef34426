package dev.cairn.client.txn;

import io.grpc.MethodDescriptor;
import java.util.function.Function;
import java.util.function.Predicate;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByKeyResponse;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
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
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// A transactional RPC method.
///
/// @param <Q> the request type
/// @param <R> the response type
public final class Rpc<Q, R> {
  static final Rpc<GetRequest, GetResponse> GET =
      new Rpc<>(
          TikvGrpc.getKvGetMethod(), GetResponse::hasRegionError, GetResponse::getRegionError);
  static final Rpc<BatchGetRequest, BatchGetResponse> BATCH_GET =
      new Rpc<>(
          TikvGrpc.getKvBatchGetMethod(),
          BatchGetResponse::hasRegionError,
          BatchGetResponse::getRegionError);
  static final Rpc<ScanRequest, ScanResponse> SCAN =
      new Rpc<>(
          TikvGrpc.getKvScanMethod(), ScanResponse::hasRegionError, ScanResponse::getRegionError);
  static final Rpc<PrewriteRequest, PrewriteResponse> PREWRITE =
      new Rpc<>(
          TikvGrpc.getKvPrewriteMethod(),
          PrewriteResponse::hasRegionError,
          PrewriteResponse::getRegionError);
  static final Rpc<CommitRequest, CommitResponse> COMMIT =
      new Rpc<>(
          TikvGrpc.getKvCommitMethod(),
          CommitResponse::hasRegionError,
          CommitResponse::getRegionError);
  static final Rpc<BatchRollbackRequest, BatchRollbackResponse> ROLLBACK =
      new Rpc<>(
          TikvGrpc.getKvBatchRollbackMethod(),
          BatchRollbackResponse::hasRegionError,
          BatchRollbackResponse::getRegionError);
  static final Rpc<PessimisticLockRequest, PessimisticLockResponse> PESSIMISTIC_LOCK =
      new Rpc<>(
          TikvGrpc.getKvPessimisticLockMethod(),
          PessimisticLockResponse::hasRegionError,
          PessimisticLockResponse::getRegionError);
  static final Rpc<PessimisticRollbackRequest, PessimisticRollbackResponse> PESSIMISTIC_ROLLBACK =
      new Rpc<>(
          TikvGrpc.getKVPessimisticRollbackMethod(),
          PessimisticRollbackResponse::hasRegionError,
          PessimisticRollbackResponse::getRegionError);
  static final Rpc<TxnHeartBeatRequest, TxnHeartBeatResponse> HEARTBEAT =
      new Rpc<>(
          TikvGrpc.getKvTxnHeartBeatMethod(),
          TxnHeartBeatResponse::hasRegionError,
          TxnHeartBeatResponse::getRegionError);
  static final Rpc<CheckTxnStatusRequest, CheckTxnStatusResponse> CHECK_TXN_STATUS =
      new Rpc<>(
          TikvGrpc.getKvCheckTxnStatusMethod(),
          CheckTxnStatusResponse::hasRegionError,
          CheckTxnStatusResponse::getRegionError);
  static final Rpc<CheckSecondaryLocksRequest, CheckSecondaryLocksResponse> CHECK_SECONDARIES =
      new Rpc<>(
          TikvGrpc.getKvCheckSecondaryLocksMethod(),
          CheckSecondaryLocksResponse::hasRegionError,
          CheckSecondaryLocksResponse::getRegionError);
  static final Rpc<ResolveLockRequest, ResolveLockResponse> RESOLVE_LOCK =
      new Rpc<>(
          TikvGrpc.getKvResolveLockMethod(),
          ResolveLockResponse::hasRegionError,
          ResolveLockResponse::getRegionError);
  static final Rpc<ScanLockRequest, ScanLockResponse> SCAN_LOCK =
      new Rpc<>(
          TikvGrpc.getKvScanLockMethod(),
          ScanLockResponse::hasRegionError,
          ScanLockResponse::getRegionError);
  static final Rpc<MvccGetByKeyRequest, MvccGetByKeyResponse> HISTORY =
      new Rpc<>(
          TikvGrpc.getMvccGetByKeyMethod(),
          MvccGetByKeyResponse::hasRegionError,
          MvccGetByKeyResponse::getRegionError);
  static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
      new Rpc<>(
          TikvGrpc.getKvDeleteRangeMethod(),
          DeleteRangeResponse::hasRegionError,
          DeleteRangeResponse::getRegionError);

  private final MethodDescriptor<Q, R> method;
  private final Predicate<R> hasRegionError;
  private final Function<R, Error> regionError;

  private Rpc(
      MethodDescriptor<Q, R> method, Predicate<R> hasRegionError, Function<R, Error> regionError) {
    this.method = method;
    this.hasRegionError = hasRegionError;
    this.regionError = regionError;
  }

  /// The method name, such as `KvPrewrite`.
  String name() {
    return String.valueOf(method.getBareMethodName());
  }

  /// The gRPC method descriptor.
  public MethodDescriptor<Q, R> method() {
    return method;
  }

  /// The response's Region error, or null.
  @Nullable Error regionError(R response) {
    return hasRegionError.test(response) ? regionError.apply(response) : null;
  }
}
