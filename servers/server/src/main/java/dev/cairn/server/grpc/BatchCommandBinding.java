package dev.cairn.server.grpc;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.GetHealthFeedbackResponse;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsRequest.Request.CmdCase;
import kvproto.tikvpb.BatchCommandsResponse.Response;

/// Binds a handler to its request and response fields in the BatchCommands messages.
record BatchCommandBinding<Q, R>(
    TimedHandler<Q, R> handler,
    Function<Request, Q> request,
    BiConsumer<Response.Builder, R> responseSetter) {

  /// The bindings of all supported commands.
  static Map<CmdCase, BatchCommandBinding<?, ?>> table(
      TimedRawHandlers raw,
      TimedTxnHandlers txn,
      TimedHandler<kvproto.coprocessor.Request, kvproto.coprocessor.Response> coprocessor,
      TimedHandler<GetHealthFeedbackRequest, GetHealthFeedbackResponse> health) {
    var table = new EnumMap<CmdCase, BatchCommandBinding<?, ?>>(CmdCase.class);
    putRaw(table, raw);
    putTxn(table, txn);
    putLocks(table, txn);
    putPipelinedAndFlashback(table, txn);
    put(
        table,
        CmdCase.COPROCESSOR,
        coprocessor,
        Request::getCoprocessor,
        Response.Builder::setCoprocessor);
    put(
        table,
        CmdCase.GETHEALTHFEEDBACK,
        health,
        Request::getGetHealthFeedback,
        Response.Builder::setGetHealthFeedback);
    return table;
  }

  private static void putRaw(Map<CmdCase, BatchCommandBinding<?, ?>> table, TimedRawHandlers raw) {
    put(table, CmdCase.RAWGET, raw.get(), Request::getRawGet, Response.Builder::setRawGet);
    put(table, CmdCase.RAWPUT, raw.put(), Request::getRawPut, Response.Builder::setRawPut);
    put(
        table,
        CmdCase.RAWBATCHGET,
        raw.batchGet(),
        Request::getRawBatchGet,
        Response.Builder::setRawBatchGet);
    put(
        table,
        CmdCase.RAWBATCHPUT,
        raw.batchPut(),
        Request::getRawBatchPut,
        Response.Builder::setRawBatchPut);
    put(
        table,
        CmdCase.RAWDELETE,
        raw.delete(),
        Request::getRawDelete,
        Response.Builder::setRawDelete);
    put(
        table,
        CmdCase.RAWBATCHDELETE,
        raw.batchDelete(),
        Request::getRawBatchDelete,
        Response.Builder::setRawBatchDelete);
    put(
        table,
        CmdCase.RAWDELETERANGE,
        raw.deleteRange(),
        Request::getRawDeleteRange,
        Response.Builder::setRawDeleteRange);
    put(table, CmdCase.RAWSCAN, raw.scan(), Request::getRawScan, Response.Builder::setRawScan);
    put(
        table,
        CmdCase.RAWBATCHSCAN,
        raw.batchScan(),
        Request::getRawBatchScan,
        Response.Builder::setRawBatchScan);
  }

  private static void putTxn(Map<CmdCase, BatchCommandBinding<?, ?>> table, TimedTxnHandlers txn) {
    put(table, CmdCase.GET, txn.get(), Request::getGet, Response.Builder::setGet);
    put(
        table,
        CmdCase.BATCHGET,
        txn.batchGet(),
        Request::getBatchGet,
        Response.Builder::setBatchGet);
    put(table, CmdCase.SCAN, txn.scan(), Request::getScan, Response.Builder::setScan);
    put(
        table,
        CmdCase.PREWRITE,
        txn.prewrite(),
        Request::getPrewrite,
        Response.Builder::setPrewrite);
    put(table, CmdCase.COMMIT, txn.commit(), Request::getCommit, Response.Builder::setCommit);
    put(
        table,
        CmdCase.BATCHROLLBACK,
        txn.batchRollback(),
        Request::getBatchRollback,
        Response.Builder::setBatchRollback);
    put(table, CmdCase.CLEANUP, txn.cleanup(), Request::getCleanup, Response.Builder::setCleanup);
  }

  private static void putLocks(
      Map<CmdCase, BatchCommandBinding<?, ?>> table, TimedTxnHandlers txn) {
    put(
        table,
        CmdCase.CHECKTXNSTATUS,
        txn.checkTxnStatus(),
        Request::getCheckTxnStatus,
        Response.Builder::setCheckTxnStatus);
    put(
        table,
        CmdCase.CHECKSECONDARYLOCKS,
        txn.checkSecondaryLocks(),
        Request::getCheckSecondaryLocks,
        Response.Builder::setCheckSecondaryLocks);
    put(
        table,
        CmdCase.TXNHEARTBEAT,
        txn.heartBeat(),
        Request::getTxnHeartBeat,
        Response.Builder::setTxnHeartBeat);
    put(
        table,
        CmdCase.PESSIMISTICLOCK,
        txn.pessimisticLock(),
        Request::getPessimisticLock,
        Response.Builder::setPessimisticLock);
    put(
        table,
        CmdCase.PESSIMISTICROLLBACK,
        txn.pessimisticRollback(),
        Request::getPessimisticRollback,
        Response.Builder::setPessimisticRollback);
    put(
        table,
        CmdCase.RESOLVELOCK,
        txn.resolveLock(),
        Request::getResolveLock,
        Response.Builder::setResolveLock);
    put(
        table,
        CmdCase.SCANLOCK,
        txn.scanLock(),
        Request::getScanLock,
        Response.Builder::setScanLock);
    put(
        table,
        CmdCase.DELETERANGE,
        txn.deleteRange(),
        Request::getDeleteRange,
        Response.Builder::setDeleteRange);
  }

  private static void putPipelinedAndFlashback(
      Map<CmdCase, BatchCommandBinding<?, ?>> table, TimedTxnHandlers txn) {
    put(table, CmdCase.FLUSH, txn.flush(), Request::getFlush, Response.Builder::setFlush);
    put(
        table,
        CmdCase.BUFFERBATCHGET,
        txn.bufferBatchGet(),
        Request::getBufferBatchGet,
        Response.Builder::setBufferBatchGet);
    put(
        table,
        CmdCase.PREPAREFLASHBACKTOVERSION,
        txn.prepareFlashback(),
        Request::getPrepareFlashbackToVersion,
        Response.Builder::setPrepareFlashbackToVersion);
    put(
        table,
        CmdCase.FLASHBACKTOVERSION,
        txn.flashback(),
        Request::getFlashbackToVersion,
        Response.Builder::setFlashbackToVersion);
    put(
        table,
        CmdCase.BROADCASTTXNSTATUS,
        txn.broadcastStatus(),
        Request::getBroadcastTxnStatus,
        Response.Builder::setBroadcastTxnStatus);
  }

  private static <Q, R> void put(
      Map<CmdCase, BatchCommandBinding<?, ?>> table,
      CmdCase command,
      TimedHandler<Q, R> handler,
      Function<Request, Q> request,
      BiConsumer<Response.Builder, R> responseSetter) {
    table.put(command, new BatchCommandBinding<>(handler, request, responseSetter));
  }
}
