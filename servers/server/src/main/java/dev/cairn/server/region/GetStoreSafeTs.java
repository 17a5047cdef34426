package dev.cairn.server.region;

import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.StoreSafeTSRequest;
import kvproto.kvrpcpb.StoreSafeTSResponse;

/// Handles GetStoreSafeTS: returns the timestamp up to which all Regions on this store can serve
/// stale reads, or 0 if it is not known yet. The request's key range is ignored.
record GetStoreSafeTs(LongSupplier safeTs)
    implements RequestHandler<StoreSafeTSRequest, StoreSafeTSResponse> {
  @Override
  public String name() {
    return "get_store_safe_ts";
  }

  /// The request has no `Context`.
  @Override
  public Context context(StoreSafeTSRequest request) {
    return Context.getDefaultInstance();
  }

  @Override
  public void handle(StoreSafeTSRequest request, ResponseCallback<StoreSafeTSResponse> callback) {
    callback.send(StoreSafeTSResponse.newBuilder().setSafeTs(safeTs.getAsLong()).build());
  }
}
