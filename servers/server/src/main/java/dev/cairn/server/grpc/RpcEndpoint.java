package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.RequestLimiter;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import io.grpc.Status;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the requests of one RPC, unary and batched alike. It sees the transport only as a
/// [Responder]. Thread-safe.
///
/// @param onUnexpected receives exceptions that the handler threw
/// @param emptyResponse the prototype of the RPC's responses
record RpcEndpoint<Q extends Message, R extends Message>(
    Rpc<?, Q, R> rpc,
    RequestHandler<Q, R> handler,
    GrpcMetrics.Timer timer,
    ClusterIdCheck cluster,
    TikvService.LoadTracking load,
    Consumer<RuntimeException> onUnexpected,
    R emptyResponse) {

  /// Runs the handler on this thread, as soon as the limiter allows; it responds now or later. For
  /// a request to another cluster, returns instead the status with which the call or stream must
  /// end.
  @Nullable Status serve(Q request, Responder<R> responder) {
    Status refused = cluster.validate(handler.context(request));
    if (refused != null) {
      timer.countFailure(refused.getCode());
      return refused;
    }
    var client = CallerNames.client();
    var refusal = load.clients().refusal(client, rpc, request);
    if (refusal != null) {
      var _ = respond(client, request, refuse(refusal), responder);
      return null;
    }
    if (!load.limiter().appliesTo(rpc)) {
      handle(client, request, responder, _ -> {}, /* wasDelayed= */ false);
      return null;
    }
    load.limiter()
        .admit(
            rpc,
            request,
            new RequestLimiter.Limited<>() {
              private boolean wasDelayed;

              @Override
              public void onDelayed() {
                wasDelayed = true;
              }

              @Override
              public void run(Consumer<R> onResponse) {
                if (responder.isCancelled()) {
                  timer.countFailure(Status.Code.CANCELLED);
                } else {
                  handle(client, request, responder, onResponse, wasDelayed);
                }
              }

              @Override
              public void reject(RegionError error) {
                var busy = ErrorMapper.regionError(error).toBuilder();
                busy.getServerIsBusyBuilder().setCairnIsQuota(true);
                var _ =
                    respond(
                        client,
                        request,
                        Refusals.withRegionError(emptyResponse, busy.build()),
                        responder);
              }
            });
    return null;
  }

  /// client-java would retry the own error of a raw write.
  private R refuse(String reason) {
    R response = rpc.refusal(emptyResponse, reason);
    return rpc.method().getName().startsWith("Raw")
        ? Refusals.withFinalError(response, reason)
        : response;
  }

  private void handle(
      String client,
      Q request,
      Responder<R> responder,
      Consumer<R> onResponse,
      boolean wasDelayed) {
    var context = handler.context(request);
    var stages = timer.start();
    if (wasDelayed) {
      stages.delayedByQuota();
    }
    var inFlight =
        load.inFlight()
            .begin(
                context.getRegionId(),
                status -> {
                  timer.countFailure(status.getCode());
                  responder.abort(status);
                });
    var callback =
        new ResponseCallback<R>() {
          @Override
          public void send(R response) {
            onResponse.accept(response);
            if (inFlight.finish() && respond(client, request, response, responder)) {
              timer.onResponse(client, request, context, stages, rpc.keyErrors().apply(response));
            }
          }

          @Override
          public boolean isCancelled() {
            return responder.isCancelled() || inFlight.isFinished();
          }

          @Override
          public void onException(RuntimeException bug) {
            timer.countFailure(Status.Code.INTERNAL);
            responder.onException(bug, inFlight.finish());
            onUnexpected.accept(bug);
          }
        };
    try {
      stages.during(() -> handler.handle(request, callback));
      inFlight.track();
    } catch (RuntimeException bug) {
      callback.onException(bug);
    }
  }

  /// Returns whether the client was sent a response or a failure.
  private boolean respond(String client, Q request, R response, Responder<R> responder) {
    if (responder.failIfUndetermined(response)) {
      timer.countFailure(Status.Code.UNAVAILABLE);
      return true;
    }
    R explained = load.clients().explain(request, response);
    var reserved = load.responseQuota().reserve(rpc.refusalForm().apply(explained));
    boolean isRejected = false;
    if (responder.isCancelled()) {
      timer.countFailure(Status.Code.CANCELLED);
    } else {
      isRejected = timer.countIfFailed(client, handler.context(request), reserved.response());
    }
    load.clients().onResponse(client, request, reserved.response(), isRejected);
    return responder.send(reserved.response(), reserved.held());
  }
}
