package dev.cairn.server.grpc;

import dev.cairn.base.error.Invariant;
import dev.cairn.server.operation.Answer;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;
import kvproto.tikvpb.BatchCommandsEmptyResponse;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request.CmdCase;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// Dispatches the commands of BatchCommands streams. An unsupported command gets an empty response,
/// so that the stream continues.
///
/// @param commands the supported commands
/// @param cluster rejects a command for another cluster, which ends its stream
/// @param unexpected receives exceptions that a command threw
record BatchCommands(
    Map<CmdCase, CarriedCommand<?, ?>> commands,
    ClusterCheck cluster,
    TikvService.Load load,
    Consumer<RuntimeException> unexpected) {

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
      stream.answerAfter(request.getEmpty().getDelayTime(), id, response);
    } else {
      stream.answer(id, Response.getDefaultInstance());
    }
    return null;
  }

  private <Q, R> @Nullable Status serve(
      CarriedCommand<Q, R> command,
      BatchCommandsRequest.Request carrier,
      long id,
      BatchCommandsStream stream) {
    var served = command.served();
    Q request = command.request().apply(carrier);
    Context context = served.operation().context(request);
    Status refused = cluster.refuse(context);
    if (refused != null) {
      return refused;
    }
    var stages = served.timer().arrived();
    var inFlight = load.inFlight().begin(context.getRegionId(), stream::fail);
    Answer<R> out =
        answer -> {
          if (!inFlight.finish()) {
            return;
          }
          var failure = UndeterminedCommits.failure(request, answer);
          if (failure == null) {
            var given = load.outgoing().give(answer);
            var response = Response.newBuilder();
            command.put().accept(response, given.response());
            stream.answer(id, response.build(), given.held());
          } else {
            stream.fail(failure);
          }
          served.timer().answered(context, stages, answer);
        };
    try {
      stages.during(() -> served.operation().run(request, out));
      inFlight.track();
    } catch (RuntimeException bug) {
      stream.answer(id, Response.getDefaultInstance());
      unexpected.accept(bug);
    }
    return null;
  }
}
