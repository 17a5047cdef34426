package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.status.RequestFailures;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;

/// Sends the requests of a warm-up to one store, and waits for the responses. Not thread-safe.
public final class WarmUpClient {
  private static final Duration RETRY_DELAY = Duration.ofMillis(2);

  private final Channel channel;
  private final CallOptions options;
  private final BlockingClientCall<BatchCommandsRequest, BatchCommandsResponse> stream;
  private final Map<Response.CmdCase, FailureReader> readers =
      new EnumMap<>(Response.CmdCase.class);
  private long nextId = 1;

  /// All calls fail once `timeout` has passed, and end when `channels` is closed. The pool must not
  /// be that of a Raft transport, which closes all channels to a store whose link is idle or
  /// broken.
  public WarmUpClient(ChannelPool channels, String address, Duration timeout) {
    channel = channels.channel(address);
    options = CallOptions.DEFAULT.withDeadlineAfter(timeout);
    stream =
        ClientCalls.blockingBidiStreamingCall(channel, TikvGrpc.getBatchCommandsMethod(), options);
  }

  /// Makes a unary call, and discards the response.
  <Q> void call(MethodDescriptor<Q, ?> method, Q request) {
    var _ = ClientCalls.blockingUnaryCall(channel, method, options, request);
  }

  /// Sends one message of BatchCommands, and returns the responses in any order. It repeats a
  /// command after a Region error, and throws after any other error.
  ///
  /// @param mayConflict whether a lock or a write conflict is no error
  List<Response> send(List<Request> requests, boolean mayConflict) throws InterruptedException {
    try {
      return exchange(requests, mayConflict);
    } catch (StatusException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the stream to the scratch store failed: " + e.getMessage(), e);
    }
  }

  private List<Response> exchange(List<Request> requests, boolean mayConflict)
      throws StatusException, InterruptedException {
    long firstId = nextId;
    var batch = BatchCommandsRequest.newBuilder();
    requests.forEach(request -> batch.addRequests(request).addRequestIds(nextId++));
    stream.write(batch.build());
    var responses = new ArrayList<Response>();
    while (responses.size() < requests.size()) {
      var received = Objects.requireNonNull(stream.read(), "the scratch store ended the stream");
      for (int i = 0; i < received.getResponsesCount(); i++) {
        if (isFinal(received.getResponses(i), mayConflict)) {
          responses.add(received.getResponses(i));
        } else {
          LockSupport.parkNanos(RETRY_DELAY.toNanos());
          long id = received.getRequestIds(i);
          stream.write(
              batch
                  .clear()
                  .addRequests(requests.get((int) (id - firstId)))
                  .addRequestIds(id)
                  .build());
        }
      }
    }
    return responses;
  }

  private boolean isFinal(Response response, boolean mayConflict) {
    var command = response.getCmdCase();
    var body =
        (Message)
            response.getField(Response.getDescriptor().findFieldByNumber(command.getNumber()));
    var failure = readers.computeIfAbsent(command, _ -> new FailureReader(body)).read(body);
    if (failure == null || (mayConflict && failure.kind() == RequestFailures.Kind.CONTENTION)) {
      return true;
    }
    if (body.hasField(body.getDescriptorForType().findFieldByName("region_error"))) {
      return false;
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED, "a request of the warm-up failed: " + response);
  }
}
