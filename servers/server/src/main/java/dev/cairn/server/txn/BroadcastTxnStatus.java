package dev.cairn.server.txn;

import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.BroadcastTxnStatusRequest;
import kvproto.kvrpcpb.BroadcastTxnStatusResponse;
import kvproto.kvrpcpb.Context;

/// Handles BroadcastTxnStatus, by which a client announces the outcome of a large transaction so
/// that readers need not check its primary key. This store acknowledges it and caches nothing, so
/// readers still check.
record BroadcastTxnStatus()
    implements RequestHandler<BroadcastTxnStatusRequest, BroadcastTxnStatusResponse> {
  @Override
  public String name() {
    return "broadcast_txn_status";
  }

  @Override
  public Context context(BroadcastTxnStatusRequest request) {
    return request.getContext();
  }

  @Override
  public void handle(
      BroadcastTxnStatusRequest request, ResponseCallback<BroadcastTxnStatusResponse> callback) {
    callback.send(BroadcastTxnStatusResponse.getDefaultInstance());
  }
}
