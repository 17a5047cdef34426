package dev.cairn.client.internal.transport;

import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// How one unary method is carried in BatchCommands.
///
/// @param <Q> the request type
/// @param <R> the response type
record BatchCommand<Q, R>(
    MethodDescriptor<Q, R> method,
    boolean isRaw,
    BiConsumer<Request.Builder, Q> setter,
    Function<Response, R> getter) {
  private static final Map<MethodDescriptor<?, ?>, BatchCommand<?, ?>> BY_METHOD =
      index(
          txn(TikvGrpc.getKvGetMethod(), Request.Builder::setGet, Response::getGet),
          txn(TikvGrpc.getKvBatchGetMethod(), Request.Builder::setBatchGet, Response::getBatchGet),
          txn(TikvGrpc.getKvScanMethod(), Request.Builder::setScan, Response::getScan),
          txn(TikvGrpc.getKvPrewriteMethod(), Request.Builder::setPrewrite, Response::getPrewrite),
          txn(TikvGrpc.getKvCommitMethod(), Request.Builder::setCommit, Response::getCommit),
          txn(
              TikvGrpc.getKvBatchRollbackMethod(),
              Request.Builder::setBatchRollback,
              Response::getBatchRollback),
          txn(
              TikvGrpc.getKvPessimisticLockMethod(),
              Request.Builder::setPessimisticLock,
              Response::getPessimisticLock),
          txn(
              TikvGrpc.getKVPessimisticRollbackMethod(),
              Request.Builder::setPessimisticRollback,
              Response::getPessimisticRollback),
          txn(
              TikvGrpc.getKvTxnHeartBeatMethod(),
              Request.Builder::setTxnHeartBeat,
              Response::getTxnHeartBeat),
          txn(
              TikvGrpc.getKvCheckTxnStatusMethod(),
              Request.Builder::setCheckTxnStatus,
              Response::getCheckTxnStatus),
          txn(
              TikvGrpc.getKvCheckSecondaryLocksMethod(),
              Request.Builder::setCheckSecondaryLocks,
              Response::getCheckSecondaryLocks),
          txn(
              TikvGrpc.getKvResolveLockMethod(),
              Request.Builder::setResolveLock,
              Response::getResolveLock),
          txn(
              TikvGrpc.getKvDeleteRangeMethod(),
              Request.Builder::setDeleteRange,
              Response::getDeleteRange),
          raw(TikvGrpc.getRawGetMethod(), Request.Builder::setRawGet, Response::getRawGet),
          raw(
              TikvGrpc.getRawBatchGetMethod(),
              Request.Builder::setRawBatchGet,
              Response::getRawBatchGet),
          raw(TikvGrpc.getRawScanMethod(), Request.Builder::setRawScan, Response::getRawScan),
          raw(
              TikvGrpc.getRawCoprocessorMethod(),
              Request.Builder::setRawCoprocessor,
              Response::getRawCoprocessor),
          raw(TikvGrpc.getRawPutMethod(), Request.Builder::setRawPut, Response::getRawPut),
          raw(
              TikvGrpc.getRawBatchPutMethod(),
              Request.Builder::setRawBatchPut,
              Response::getRawBatchPut),
          raw(TikvGrpc.getRawDeleteMethod(), Request.Builder::setRawDelete, Response::getRawDelete),
          raw(
              TikvGrpc.getRawBatchDeleteMethod(),
              Request.Builder::setRawBatchDelete,
              Response::getRawBatchDelete),
          raw(
              TikvGrpc.getRawDeleteRangeMethod(),
              Request.Builder::setRawDeleteRange,
              Response::getRawDeleteRange));

  private static <Q, R> BatchCommand<Q, R> txn(
      MethodDescriptor<Q, R> method,
      BiConsumer<Request.Builder, Q> setter,
      Function<Response, R> getter) {
    return new BatchCommand<>(method, false, setter, getter);
  }

  private static <Q, R> BatchCommand<Q, R> raw(
      MethodDescriptor<Q, R> method,
      BiConsumer<Request.Builder, Q> setter,
      Function<Response, R> getter) {
    return new BatchCommand<>(method, true, setter, getter);
  }

  private static Map<MethodDescriptor<?, ?>, BatchCommand<?, ?>> index(
      BatchCommand<?, ?>... commands) {
    var byMethod = new HashMap<MethodDescriptor<?, ?>, BatchCommand<?, ?>>();
    for (var command : commands) {
      byMethod.put(command.method, command);
    }
    return byMethod;
  }

  /// Null if BatchCommands cannot carry the method.
  @SuppressWarnings("unchecked") // each entry has the types of its key
  static <Q, R> @Nullable BatchCommand<Q, R> of(MethodDescriptor<Q, R> method) {
    return (BatchCommand<Q, R>) BY_METHOD.get(method);
  }

  Request wrap(Q request) {
    var envelope = Request.newBuilder();
    setter.accept(envelope, request);
    return envelope.build();
  }
}
