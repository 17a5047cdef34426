package dev.cairn.sim.node;

import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.PrewriteResponse;

/// Runs the prewrites that admission has refused: [Mutant#SHED_BUT_APPLIED]. `delegate` goes
/// through admission, and `direct` does not.
record ShedButAppliedMutant<Q, R>(RequestHandler<Q, R> delegate, RequestHandler<Q, R> direct)
    implements ForwardingHandler<Q, R> {
  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    delegate.handle(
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
