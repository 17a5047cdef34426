package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Loop;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.rpc.channel.StreamDrain;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;

/// One BatchCommands stream. Confined to the loop of its connection.
///
/// Requests wait here until the stream is connected and writable. So the client knows which ones
/// never left it, and gRPC buffers little for a store that hangs.
final class BatchStream extends ClientCall.Listener<BatchCommandsResponse> {
  private static final int BATCH_REQUESTS_MAX = 256;
  private static final int BATCH_BYTES_MAX = 1 << 20;

  /// Receives the events of the stream, on the loop.
  interface Listener {
    void onResponse(PendingRequest<?, ?> request, BatchCommandsResponse.Response response);

    /// The store has responded to a request that was forgotten.
    void onLateResponse();

    /// The store is shutting down; [#onEnd] follows.
    void onDrained();

    /// The stream has ended with these requests unanswered.
    ///
    /// @param wasUsed whether it ever carried a response
    void onEnd(Status status, List<PendingRequest<?, ?>> unanswered, boolean wasUsed);
  }

  private final ClientCall<BatchCommandsRequest, BatchCommandsResponse> call;
  private final Loop loop;
  private final ClientMetrics metrics;
  private final Listener listener;
  private final Queue<PendingRequest<?, ?>> queued = new ArrayDeque<>();
  private final Map<Long, PendingRequest<?, ?>> sent = new HashMap<>();
  private boolean wasUsed;
  private boolean hasEnded;
  private boolean isReplaced;

  private BatchStream(Channel channel, Loop loop, ClientMetrics metrics, Listener listener) {
    this.call = channel.newCall(TikvGrpc.getBatchCommandsMethod(), CallOptions.DEFAULT);
    this.loop = loop;
    this.metrics = metrics;
    this.listener = listener;
  }

  static BatchStream open(Channel channel, Loop loop, ClientMetrics metrics, Listener listener) {
    var stream = new BatchStream(channel, loop, metrics, listener);
    stream.call.start(stream, new Metadata());
    stream.call.request(Integer.MAX_VALUE);
    return stream;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void add(PendingRequest<?, ?> request) {
    queued.add(request);
  }

  /// Ends the stream once its requests have their results. No request may be added afterwards.
  void endWhenIdle() {
    isReplaced = true;
    endIfReplacedAndIdle();
  }

  private void endIfReplacedAndIdle() {
    if (isReplaced && queued.isEmpty() && sent.isEmpty()) {
      call.cancel("the stream was replaced", null);
    }
  }

  /// Sends queued requests while the stream is writable.
  void flush() {
    while (!queued.isEmpty() && call.isReady()) {
      var batch = BatchCommandsRequest.newBuilder();
      int bytes = 0;
      while (!queued.isEmpty()
          && batch.getRequestsCount() < BATCH_REQUESTS_MAX
          && bytes < BATCH_BYTES_MAX) {
        var request = queued.remove();
        if (request.result.isDone()) {
          continue;
        }
        var envelope = Objects.requireNonNull(request.envelope);
        request.isSent = true;
        sent.put(request.id, request);
        batch.addRequests(envelope).addRequestIds(request.id);
        bytes += envelope.getSerializedSize();
      }
      metrics.onBatch(batch.getRequestsCount());
      call.sendMessage(batch.build());
    }
  }

  /// Forgets requests: they are not sent, and their responses are ignored.
  void removeIf(Predicate<PendingRequest<?, ?>> filter) {
    queued.removeIf(filter);
    sent.values().removeIf(filter);
    endIfReplacedAndIdle();
  }

  @Override
  public void onReady() {
    loop.execute(this::flush);
  }

  @Override
  public void onMessage(BatchCommandsResponse responses) {
    if (loop.inLoop()) {
      deliver(responses);
    } else {
      loop.execute(() -> deliver(responses));
    }
  }

  private void deliver(BatchCommandsResponse responses) {
    wasUsed = true;
    int count = Math.min(responses.getRequestIdsCount(), responses.getResponsesCount());
    for (int i = 0; i < count; i++) {
      var request = sent.remove(responses.getRequestIds(i));
      if (request != null) {
        listener.onResponse(request, responses.getResponses(i));
      } else {
        listener.onLateResponse();
      }
    }
    endIfReplacedAndIdle();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(() -> {
      hasEnded = true;
      if (StreamDrain.isDrained(trailers)) {
        sent.values().forEach(request -> request.isSent = false);
        listener.onDrained();
      }
      var unanswered = new ArrayList<>(sent.values());
      unanswered.addAll(queued);
      sent.clear();
      queued.clear();
      listener.onEnd(status, unanswered, wasUsed);
    });
  }
}
