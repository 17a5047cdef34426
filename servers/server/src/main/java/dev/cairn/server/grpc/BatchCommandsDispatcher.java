package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.base.error.Invariant;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.ResponseCallback;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;
import kvproto.tikvpb.BatchCommandsEmptyResponse;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request.CmdCase;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// Dispatches the commands of BatchCommands streams. An unsupported command gets an error from
/// [UnservedCommands], and the stream continues. So does a read whose handler throws.
///
/// A write whose handler throws may have been applied, and clients take any error in a response to
/// mean that it was not. An unknown command has no response type. Both fail the stream with
/// INTERNAL, which leaves the result of every open command undetermined.
///
/// @param commands the supported commands
/// @param cluster rejects a command for another cluster, which ends its stream
/// @param onUnexpected receives exceptions that a command threw
record BatchCommandsDispatcher(
    Map<CmdCase, BatchCommandBinding<?, ?>> commands,
    ClusterIdCheck cluster,
    TikvService.LoadTracking load,
    Consumer<RuntimeException> onUnexpected) {
  private static final Set<CmdCase> READS =
      EnumSet.of(
          CmdCase.GET,
          CmdCase.BATCHGET,
          CmdCase.BUFFERBATCHGET,
          CmdCase.SCAN,
          CmdCase.SCANLOCK,
          CmdCase.COPROCESSOR,
          CmdCase.RAWGET,
          CmdCase.RAWBATCHGET,
          CmdCase.RAWSCAN,
          CmdCase.RAWBATCHSCAN);

  BatchCommandsStream open(ServerCallStreamObserver<BatchCommandsResponse> out) {
    var eventLoop = ThreadExecutorMap.currentExecutor();
    Invariant.check(eventLoop != null, "BatchCommands was opened outside of an event loop");
    var stream = new BatchCommandsStream(this, out, eventLoop);
    stream.begin();
    return stream;
  }

  /// Runs a command, which responds on `stream` now or later. Returns a status if the stream must
  /// end.
  @Nullable Status run(BatchCommandsRequest.Request request, long id, BatchCommandsStream stream) {
    var command = commands.get(request.getCmdCase());
    if (command != null) {
      return serve(command, request, id, stream);
    }
    if (request.hasEmpty()) {
      var empty = BatchCommandsEmptyResponse.newBuilder().setTestId(request.getEmpty().getTestId());
      var response = Response.newBuilder().setEmpty(empty).build();
      stream.respondAfter(request.getEmpty().getDelayTime(), id, response);
    } else {
      var response = UnservedCommands.response(request.getCmdCase());
      if (response == null) {
        stream.fail(
            Status.INTERNAL.withDescription(
                "request %s of BatchCommands has no command that this version of Cairn knows"
                    .formatted(Long.toUnsignedString(id))));
      } else {
        stream.respond(id, response);
      }
    }
    return null;
  }

  private static Response refusal(CmdCase command, String text) {
    var field = Response.getDescriptor().findFieldByNumber(command.getNumber());
    var refusal = Refusals.of((Message) Response.getDefaultInstance().getField(field), text);
    return Response.newBuilder().setField(field, refusal).build();
  }

  private <Q, R> @Nullable Status serve(
      BatchCommandBinding<Q, R> command,
      BatchCommandsRequest.Request envelope,
      long id,
      BatchCommandsStream stream) {
    var handler = command.handler();
    Q request = command.request().apply(envelope);
    Context context = handler.operation().context(request);
    Status refused = cluster.validate(context);
    if (refused != null) {
      return refused;
    }
    var stages = handler.timer().start();
    var inFlight = load.inFlight().begin(context.getRegionId(), stream::fail);
    ResponseCallback<R> out =
        result -> {
          if (!inFlight.finish()) {
            return;
          }
          var failure = UndeterminedCommits.failure(request, result);
          if (failure == null) {
            var reserved = load.responseQuota().reserve(Refusals.visible(result));
            var response = Response.newBuilder();
            command.responseSetter().accept(response, reserved.response());
            stream.respond(id, response.build(), reserved.held());
          } else {
            stream.fail(failure);
          }
          handler.timer().onResponse(context, stages, result);
        };
    var callback =
        ResponseCallback.cancellable(() -> stream.hasEnded() || inFlight.isFinished(), out);
    try {
      stages.during(() -> handler.operation().handle(request, callback));
      inFlight.track();
    } catch (RuntimeException bug) {
      boolean isUnanswered = inFlight.finish();
      var text = "internal error: " + bug;
      if (isUnanswered && READS.contains(envelope.getCmdCase())) {
        stream.respond(id, refusal(envelope.getCmdCase(), text));
      } else {
        stream.fail(Status.INTERNAL.withDescription(text));
      }
      onUnexpected.accept(bug);
    }
    return null;
  }
}
