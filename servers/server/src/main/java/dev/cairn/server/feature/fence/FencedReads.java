package dev.cairn.server.feature.fence;

import com.google.protobuf.Message;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.grpc.access.ErrorResponses;
import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.KeyScope;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import java.util.HashSet;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.tikvpb.TikvGrpc;

/// Refuses the reads of keys that were cut over to another cluster, whose answer could be outdated.
///
/// @param empty the prototype of the responses
record FencedReads<Q extends Message, R extends Message>(
    Rpc.Bound<Q, R> row, FenceGuard guard, R empty) implements ForwardingHandler<Q, R> {

  /// The row with this handler, if its responses have user data.
  @SuppressWarnings("unchecked") // the row and the descriptor are of the same method
  static <Q extends Message, R extends Message> Rpc.Bound<Q, R> protect(
      Rpc.Bound<Q, R> row, FenceGuard guard) {
    var name = row.rpc().method().getName();
    if (row.rpc().kind() != Rpc.Kind.READ && !name.equals("RawCoprocessor")) {
      return row;
    }
    var method =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(one -> name.equals(one.getBareMethodName()))
            .findAny()
            .orElseThrow();
    var empty = (R) ErrorResponses.prototype(method.getResponseMarshaller());
    return new Rpc.Bound<>(row.rpc(), new FencedReads<>(row, guard, empty));
  }

  @Override
  public RequestHandler<Q, R> delegate() {
    return row.handler();
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var cutOvers = guard.cutOvers();
    if (cutOvers == null) {
      callback.send(
          Refusals.withRegionError(
              empty, ErrorMapper.regionError(guard.startingError(context(request)))));
      return;
    }
    // Only `cairn replicate` and the export of an abandoned primary have a token.
    var end =
        cutOvers.isEmpty() || context(request).getCairnFenceToken() != 0
            ? null
            : cutOvers.find(keyspace -> touches(request, keyspace));
    if (end != null && Timestamps.isAfter(readTs(request), end.lastTs())) {
      R response = row.rpc().refusal(empty, end.reason());
      // client-java would retry the error of a raw response.
      boolean isRaw = row.rpc().method().getName().startsWith("Raw");
      callback.send(isRaw ? Refusals.withFinalError(response, end.reason()) : response);
    } else {
      row.handler().handle(request, callback);
    }
  }

  private boolean touches(Q request, int keyspace) {
    var seen = new HashSet<Integer>();
    var _ =
        row.rpc()
            .isWithin(
                new KeyScope(id -> {
                  seen.add(id);
                  return true;
                }),
                request);
    return seen.contains(keyspace);
  }

  private static long readTs(Message request) {
    return switch (request) {
      case GetRequest get -> get.getVersion();
      case BatchGetRequest get -> get.getVersion();
      case BufferBatchGetRequest get -> get.getVersion();
      case ScanRequest scan -> scan.getVersion();
      case kvproto.coprocessor.Request query -> query.getStartTs();
      default -> Timestamps.MAX;
    };
  }
}
