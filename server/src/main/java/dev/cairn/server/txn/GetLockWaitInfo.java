package dev.cairn.server.txn;

import dev.cairn.mvcc.Transactions;
import dev.cairn.mvcc.command.Wire;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetLockWaitInfoRequest;
import kvproto.kvrpcpb.GetLockWaitInfoResponse;

/// Handles GetLockWaitInfo: lists the lock waits on this store.
final class GetLockWaitInfo implements Operation<GetLockWaitInfoRequest, GetLockWaitInfoResponse> {
  private final Transactions transactions;

  GetLockWaitInfo(Transactions transactions) {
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
  public void run(GetLockWaitInfoRequest request, Answer<GetLockWaitInfoResponse> answer) {
    var response = GetLockWaitInfoResponse.newBuilder();
    for (var edge : transactions.waiting()) {
      response.addEntries(Wire.waiting(edge));
    }
    answer.send(response.build());
  }
}
