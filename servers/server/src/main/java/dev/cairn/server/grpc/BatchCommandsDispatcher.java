package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.base.error.Invariant;
import dev.cairn.server.handler.Rpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
final class BatchCommandsDispatcher {
  private final Map<CmdCase, Command<?, ?>> commands = new EnumMap<>(CmdCase.class);
  private final TikvService.LoadTracking load;
  private final Set<BatchCommandsStream> streams = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();
  private volatile boolean draining;

  BatchCommandsDispatcher(Collection<RpcEndpoint<?, ?>> endpoints, TikvService.LoadTracking load) {
    this.load = load;
    endpoints.forEach(this::register);
  }

  /// Finds the RPC's command, if it has one, by the type of its request.
  private <Q extends Message, R extends Message> void register(RpcEndpoint<Q, R> endpoint) {
    var method = endpoint.rpc().method();
    for (var field : BatchCommandsRequest.Request.getDescriptor().getFields()) {
      if (field.getMessageType().equals(method.getInputType())) {
        var fields = endpoint.rpc().batch();
        if (fields == null) {
          throw new IllegalArgumentException(
              method.getName() + " is a command of BatchCommands; add batched(...) to its row");
        }
        int number = field.getNumber();
        commands.put(CmdCase.forNumber(number), new Command<>(endpoint, fields, number));
      }
    }
  }

  TikvService.LoadTracking load() {
    return load;
  }

  BatchCommandsStream open(ServerCallStreamObserver<BatchCommandsResponse> out) {
    var eventLoop = ThreadExecutorMap.currentExecutor();
    Invariant.check(eventLoop != null, "BatchCommands was opened outside of an event loop");
    var stream = new BatchCommandsStream(this, out, eventLoop);
    streams.add(stream);
    stream.begin();
    if (draining) {
      stream.drain();
    }
    return stream;
  }

  /// Drains all streams, also later ones. Completes when none is open. Any thread.
  CompletableFuture<@Nullable Void> drain() {
    draining = true;
    streams.forEach(BatchCommandsStream::drain);
    checkDrained();
    return drained;
  }

  void onEnd(BatchCommandsStream stream) {
    streams.remove(stream);
    checkDrained();
  }

  private void checkDrained() {
    if (draining && streams.isEmpty()) {
      drained.complete(null);
    }
  }

  /// Runs a command, which responds on `stream` now or later. Returns a status if the stream must
  /// end.
  @Nullable Status run(BatchCommandsRequest.Request request, long id, BatchCommandsStream stream) {
    var command = commands.get(request.getCmdCase());
    if (command != null) {
      return command.run(request, id, stream);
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

  /// @param number the command's field number in the request and in the response
  private record Command<Q extends Message, R extends Message>(
      RpcEndpoint<Q, R> endpoint, Rpc.BatchFields<Q, R> fields, int number) {
    @Nullable Status run(
        BatchCommandsRequest.Request envelope, long id, BatchCommandsStream stream) {
      Q request = fields.getter().apply(envelope);
      return endpoint.serve(request, new CommandResponder<>(this, request, id, stream));
    }

    Response envelope(R response) {
      var envelope = Response.newBuilder();
      fields.setter().accept(envelope, response);
      return envelope.build();
    }

    Response refusal(String text) {
      var field = Response.getDescriptor().findFieldByNumber(number);
      var prototype = (Message) Response.getDefaultInstance().getField(field);
      return envelope(endpoint.rpc().refusal(prototype, text));
    }
  }

  private record CommandResponder<Q extends Message, R extends Message>(
      Command<Q, R> command, Q request, long id, BatchCommandsStream stream)
      implements Responder<R> {
    @Override
    public boolean isCancelled() {
      return stream.hasEnded();
    }

    @Override
    public boolean failIfUndetermined(R response) {
      var failure = UndeterminedCommits.failure(request, response);
      if (failure != null) {
        stream.fail(failure);
      }
      return failure != null;
    }

    @Override
    public boolean send(R response, long held) {
      stream.respond(id, command.envelope(response), held);
      return true;
    }

    @Override
    public void abort(Status status) {
      stream.fail(status);
    }

    @Override
    public void onException(RuntimeException bug, boolean isUnanswered) {
      var text = "internal error: " + bug;
      if (isUnanswered && command.endpoint().rpc().kind().isReadOnly()) {
        stream.respond(id, command.refusal(text));
      } else {
        stream.fail(Status.INTERNAL.withDescription(text));
      }
    }
  }
}
