package dev.cairn.server.txn;

import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.GetLockWaitInfoResponse;

/// Handles GetLockWaitInfo: lists the lock waits on this store.
final class GetLockWaitInfo extends NamedHandler<GetLockWaitInfoRequest, GetLockWaitInfoResponse> {
  private final TxnScheduler transactions;

  GetLockWaitInfo(TxnScheduler transactions) {
    super("get_lock_wait_info", GetLockWaitInfoRequest::getContext);
    this.transactions = transactions;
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
