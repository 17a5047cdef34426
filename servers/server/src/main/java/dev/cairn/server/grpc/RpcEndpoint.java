package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import io.grpc.Status;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the requests of one RPC, unary and batched alike. It sees the transport only as a
/// [Responder]. Thread-safe.
///
/// @param onUnexpected receives exceptions that the handler threw
record RpcEndpoint<Q extends Message, R extends Message>(
    Rpc<?, Q, R> rpc,
    RequestHandler<Q, R> handler,
    GrpcMetrics.Timer timer,
    ClusterIdCheck cluster,
    TikvService.LoadTracking load,
    Consumer<RuntimeException> onUnexpected) {

  /// Runs the handler on this thread; it responds now or later. For a request to another cluster,
  /// returns instead the status with which the call or stream must end.
  @Nullable Status serve(Q request, Responder<R> responder) {
    var context = handler.context(request);
    Status refused = cluster.validate(context);
    if (refused != null) {
      return refused;
    }
    var stages = timer.start();
    var inFlight = load.inFlight().begin(context.getRegionId(), responder::abort);
    var callback =
        new ResponseCallback<R>() {
          @Override
          public void send(R response) {
            if (inFlight.finish() && respond(response, responder)) {
              timer.onResponse(context, stages, rpc.keyErrors().apply(response));
            }
          }

          @Override
          public boolean isCancelled() {
            return responder.isCancelled() || inFlight.isFinished();
          }
        };
    try {
      stages.during(() -> handler.handle(request, callback));
      inFlight.track();
    } catch (RuntimeException bug) {
      responder.onException(bug, inFlight.finish());
      onUnexpected.accept(bug);
    }
    return null;
  }

  /// Returns whether the client was sent a response or a failure.
  private boolean respond(R response, Responder<R> responder) {
    if (responder.failIfUndetermined(response)) {
      return true;
    }
    var reserved = load.responseQuota().reserve(rpc.refusalForm().apply(response));
    return responder.send(reserved.response(), reserved.held());
  }
}
