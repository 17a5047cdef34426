package dev.cairn.server.grpc;

import dev.cairn.rpc.channel.StreamDrain;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/// One BatchCommands stream.
///
/// Responses are queued from any thread, in any order. The first one on an idle queue schedules a
/// flush on the event loop, which sends all that have gathered in one message. A burst of commands
/// thus costs one message and one wake-up. With [#COMMANDS_IN_FLIGHT_MAX] commands in flight or
/// [#QUEUED_RESPONSE_BYTES_MAX] bytes of responses queued, the stream stops reading, and HTTP/2
/// flow control holds the client back.
///
/// Runs on its event loop, except [#respond], [#fail], [#drain] and [#hasEnded].
final class BatchCommandsStream implements StreamObserver<BatchCommandsRequest> {
  static final int COMMANDS_IN_FLIGHT_MAX = 8192;
  static final long QUEUED_RESPONSE_BYTES_MAX = 64L << 20;
  private static final int MESSAGE_RESPONSES_MAX = 512;
  private static final int MESSAGE_BYTES_MAX = 4 << 20;
  private static final long EMPTY_DELAY_MILLIS_MAX = 60_000;
  private static final long FEEDBACK_INTERVAL_NANOS = 1_000_000_000;

  private record QueuedResponse(long id, Response response, long held) {}

  private final BatchCommandsDispatcher dispatcher;
  private final ServerCallStreamObserver<BatchCommandsResponse> out;
  private final EventExecutor eventLoop;
  private final MpscUnboundedArrayQueue<QueuedResponse> finished =
      new MpscUnboundedArrayQueue<>(256);
  private final AtomicBoolean flushScheduled = new AtomicBoolean();
  private final AtomicLong queuedResponseBytes = new AtomicLong();
  private long feedbackDueNanos;
  private long inFlight;
  private long heldInTransit;
  private boolean readPaused;
  private boolean halfClosed;
  private volatile boolean draining;
  private volatile boolean ended;

  BatchCommandsStream(
      BatchCommandsDispatcher dispatcher,
      ServerCallStreamObserver<BatchCommandsResponse> out,
      EventExecutor eventLoop) {
    this.dispatcher = dispatcher;
    this.out = out;
    this.eventLoop = eventLoop;
    this.feedbackDueNanos = dispatcher.load().clock().monotonicNanos();
  }

  void begin() {
    out.disableAutoRequest();
    out.setOnReadyHandler(this::flush);
    out.setOnCancelHandler(this::end);
    out.request(1);
  }

  @Override
  public void onNext(BatchCommandsRequest message) {
    if (ended || draining) {
      return;
    }
    // Immediate responses are flushed at the end of this method and schedule no flush of their own.
    flushScheduled.set(true);
    int ids = message.getRequestIdsCount();
    inFlight += ids;
    for (int i = 0; i < ids; i++) {
      long id = message.getRequestIds(i);
      var request =
          i < message.getRequestsCount()
              ? message.getRequests(i)
              : BatchCommandsRequest.Request.getDefaultInstance();
      Status fatal = dispatcher.run(request, id, this);
      if (fatal != null) {
        end();
        out.onError(fatal.asRuntimeException());
        return;
      }
    }
    flush();
    requestNext();
  }

  @Override
  public void onError(Throwable thrown) {
    end();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    flush();
  }

  /// Any thread.
  boolean hasEnded() {
    return ended;
  }

  /// Starts no more commands, and ends the stream once the started ones are answered. Any thread.
  void drain() {
    draining = true;
    eventLoop.execute(this::flush);
  }

  private void end() {
    ended = true;
    dispatcher.onEnd(this);
    dropQueued();
    flushScheduled.set(false);
  }

  private void dropQueued() {
    for (var queued = finished.poll(); queued != null; queued = finished.poll()) {
      heldInTransit += queued.held;
    }
    releaseSent();
  }

  /// Releases the quota of responses that have been sent or dropped.
  private void releaseSent() {
    dispatcher.load().responseQuota().release(heldInTransit);
    heldInTransit = 0;
  }

  /// Queues a response that holds no quota. Any thread; does not block.
  void respond(long id, Response response) {
    respond(id, response, 0);
  }

  /// Queues a response that holds `held` bytes of [ResponseMemoryQuota] until it is sent. Any
  /// thread; does not block.
  void respond(long id, Response response, long held) {
    queuedResponseBytes.addAndGet(response.getSerializedSize());
    finished.offer(new QueuedResponse(id, response, held));
    if (!flushScheduled.get() && flushScheduled.compareAndSet(false, true)) {
      eventLoop.execute(this::flush);
    }
  }

  /// Sends the finished responses, then fails the stream: the protocol cannot fail a single command
  /// as an RPC. Clients retry the other open commands. Any thread.
  void fail(Status status) {
    eventLoop.execute(() -> {
      flush();
      if (!ended) {
        end();
        out.onError(status.asRuntimeException());
      }
    });
  }

  /// Queues a response after a delay.
  void respondAfter(long delayMillis, long id, Response response) {
    if (delayMillis == 0) {
      respond(id, response);
      return;
    }
    long millis =
        Long.compareUnsigned(delayMillis, EMPTY_DELAY_MILLIS_MAX) > 0
            ? EMPTY_DELAY_MILLIS_MAX
            : delayMillis;
    var _ = eventLoop.schedule(() -> respond(id, response), millis, TimeUnit.MILLISECONDS);
  }

  private void flush() {
    flushScheduled.set(false);
    if (ended) {
      dropQueued();
      return;
    }
    while (out.isReady()) {
      releaseSent();
      var message = nextMessage();
      if (message == null) {
        break;
      }
      if (!NetworkMemory.trySend(() -> out.onNext(message))) {
        end();
        return;
      }
    }
    if (readPaused) {
      requestNext();
    }
    if (inFlight > 0 || ended) {
      return;
    }
    if (draining) {
      end();
      out.onError(StreamDrain.end());
    } else if (halfClosed) {
      end();
      out.onCompleted();
    }
  }

  private @Nullable BatchCommandsResponse nextMessage() {
    QueuedResponse next = finished.relaxedPoll();
    if (next == null) {
      return null;
    }
    var message = BatchCommandsResponse.newBuilder();
    long bytes = 0;
    boolean feedbackRequested = false;
    while (next != null) {
      message.addResponses(next.response).addRequestIds(next.id);
      heldInTransit += next.held;
      feedbackRequested |= next.response.hasGetHealthFeedback();
      bytes += next.response.getSerializedSize();
      boolean full =
          message.getRequestIdsCount() >= MESSAGE_RESPONSES_MAX || bytes >= MESSAGE_BYTES_MAX;
      next = full ? null : finished.relaxedPoll();
    }
    inFlight -= message.getRequestIdsCount();
    queuedResponseBytes.addAndGet(-bytes);
    // client-go reads the feedback only from the envelope, also when it has asked for it.
    long now = dispatcher.load().clock().monotonicNanos();
    if (feedbackRequested || now - feedbackDueNanos >= 0) {
      feedbackDueNanos = now + FEEDBACK_INTERVAL_NANOS;
      message.setHealthFeedback(dispatcher.load().feedback().next());
    }
    return message.setTransportLayerLoad(dispatcher.load().percent().getAsInt()).build();
  }

  /// Requests the next message, unless too much is in flight.
  private void requestNext() {
    readPaused =
        inFlight >= COMMANDS_IN_FLIGHT_MAX
            || queuedResponseBytes.get() >= QUEUED_RESPONSE_BYTES_MAX;
    if (!readPaused && !ended) {
      out.request(1);
    }
  }
}
