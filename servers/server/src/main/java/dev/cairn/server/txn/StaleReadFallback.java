package dev.cairn.server.txn;

import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.function.BiFunction;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;

/// Retries a stale read as a leader read if its timestamp is above the safe ts. TiKV does the same,
/// and clients do not expect DataIsNotReady from a leader. If the retry fails too, the first error
/// is returned.
///
/// @param delegate the wrapped handler
/// @param withContext copies a request with another context
/// @param regionErrorOf returns a response's Region error, or the default instance if it has none
public record StaleReadFallback<Q, R>(
    RequestHandler<Q, R> delegate,
    BiFunction<Q, Context, Q> withContext,
    Function<R, Error> regionErrorOf)
    implements ForwardingHandler<Q, R> {
  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var context = delegate.context(request);
    if (!context.getStaleRead()) {
      delegate.handle(request, callback);
      return;
    }
    var leaderContext = context.toBuilder().setStaleRead(false).setReplicaRead(false).build();
    delegate.handle(
        request,
        ResponseCallback.cancellable(
            callback::isCancelled,
            staleResponse -> {
              if (regionErrorOf.apply(staleResponse).hasDataIsNotReady()) {
                delegate.handle(
                    withContext.apply(request, leaderContext),
                    ResponseCallback.cancellable(
                        callback::isCancelled,
                        leaderResponse ->
                            callback.send(
                                regionErrorOf
                                        .apply(leaderResponse)
                                        .equals(Error.getDefaultInstance())
                                    ? leaderResponse
                                    : staleResponse)));
              } else {
                callback.send(staleResponse);
              }
            }));
  }
}
