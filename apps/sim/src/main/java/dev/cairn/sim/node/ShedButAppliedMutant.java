package dev.cairn.sim.node;

import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PrewriteResponse;

/// Runs the prewrites that admission has refused: [Mutant#SHED_BUT_APPLIED].
record ShedButAppliedMutant<Q, R>(RequestHandler<Q, R> admitted, RequestHandler<Q, R> direct)
    implements RequestHandler<Q, R> {
  @Override
  public String name() {
    return admitted.name();
  }

  @Override
  public Context context(Q request) {
    return admitted.context(request);
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    admitted.handle(
        request,
        response -> {
          if (response instanceof PrewriteResponse prewrite
              && prewrite.getRegionError().hasServerIsBusy()) {
            direct.handle(request, _ -> {});
          }
          callback.send(response);
        });
  }
}
