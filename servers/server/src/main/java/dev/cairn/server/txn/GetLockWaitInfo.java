package dev.cairn.server.txn;

import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.GetLockWaitInfoResponse;

/// Handles GetLockWaitInfo: lists the lock waits on this store.
final class GetLockWaitInfo
    implements RequestHandler<GetLockWaitInfoRequest, GetLockWaitInfoResponse> {
  private final TxnScheduler transactions;

  GetLockWaitInfo(TxnScheduler transactions) {
    this.transactions = transactions;
  }

  @Override
  public String name() {
    return "get_lock_wait_info";
  }

  @Override
  public Context context(GetLockWaitInfoRequest request) {
    return request.getContext();
  }

  @Override
  public void handle(
      GetLockWaitInfoRequest request, ResponseCallback<GetLockWaitInfoResponse> callback) {
    var response = GetLockWaitInfoResponse.newBuilder();
    for (var edge : transactions.lockWaits()) {
      response.addEntries(TxnProtoConverter.convertWait(edge));
    }
    callback.send(response.build());
  }
}
