package dev.cairn.server.grpc;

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
/// thus costs one message and one wake-up. With [#COMMANDS_UNDER_WAY_MAX] commands in flight or
/// [#ANSWER_BYTES_WAITING_MAX] bytes of responses queued, the stream stops reading, and HTTP/2 flow
/// control holds the client back.
///
/// Runs on its event loop, except [#answer] and [#fail].
final class BatchCommandsStream implements StreamObserver<BatchCommandsRequest> {
  static final int COMMANDS_UNDER_WAY_MAX = 8192;
  static final long ANSWER_BYTES_WAITING_MAX = 64L << 20;
  private static final int MESSAGE_ANSWERS_MAX = 512;
  private static final int MESSAGE_BYTES_MAX = 4 << 20;
  private static final long EMPTY_DELAY_MILLIS_MAX = 60_000;
  private static final long FEEDBACK_INTERVAL_NANOS = 1_000_000_000;

  private record Finished(long id, Response response, long held) {}

  private final BatchCommands commands;
  private final ServerCallStreamObserver<BatchCommandsResponse> out;
  private final EventExecutor eventLoop;
  private final MpscUnboundedArrayQueue<Finished> finished = new MpscUnboundedArrayQueue<>(256);
  private final AtomicBoolean turnAsked = new AtomicBoolean();
  private final AtomicLong answerBytesWaiting = new AtomicLong();
  private long feedbackDueNanos;
  private long underWay;
  private long heldInTransit;
  private boolean holdingBack;
  private boolean halfClosed;
  private boolean ended;

  BatchCommandsStream(
      BatchCommands commands,
      ServerCallStreamObserver<BatchCommandsResponse> out,
      EventExecutor eventLoop) {
    this.commands = commands;
    this.out = out;
    this.eventLoop = eventLoop;
    this.feedbackDueNanos = commands.load().clock().monotonicNanos();
  }

  void begin() {
    out.disableAutoRequest();
    out.setOnReadyHandler(this::send);
    out.setOnCancelHandler(this::end);
    out.request(1);
  }

  @Override
  public void onNext(BatchCommandsRequest message) {
    if (ended) {
      return;
    }
    // Immediate responses are flushed at the end of this method and schedule no flush of their own.
    turnAsked.set(true);
    int ids = message.getRequestIdsCount();
    underWay += ids;
    for (int i = 0; i < ids; i++) {
      long id = message.getRequestIds(i);
      Status fatal = null;
      if (i < message.getRequestsCount()) {
        fatal = commands.run(message.getRequests(i), id, this);
      } else {
        answer(id, Response.getDefaultInstance());
      }
      if (fatal != null) {
        end();
        out.onError(fatal.asRuntimeException());
        return;
      }
    }
    send();
    readOn();
  }

  @Override
  public void onError(Throwable thrown) {
    end();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    send();
  }

  private void end() {
    ended = true;
    forget();
    turnAsked.set(false);
  }

  private void forget() {
    for (var one = finished.poll(); one != null; one = finished.poll()) {
      heldInTransit += one.held;
    }
    arrived();
  }

  /// Releases the quota of responses that have been sent or dropped.
  private void arrived() {
    commands.load().outgoing().gone(heldInTransit);
    heldInTransit = 0;
  }

  /// Queues a response that holds no quota. Any thread; does not block.
  void answer(long id, Response response) {
    answer(id, response, 0);
  }

  /// Queues a response that holds `held` bytes of [Outgoing] until it is sent. Any thread; does not
  /// block.
  void answer(long id, Response response, long held) {
    answerBytesWaiting.addAndGet(response.getSerializedSize());
    finished.offer(new Finished(id, response, held));
    if (!turnAsked.get() && turnAsked.compareAndSet(false, true)) {
      eventLoop.execute(this::send);
    }
  }

  /// Sends the finished responses, then fails the stream: the protocol cannot fail a single command
  /// as an RPC. Clients retry the other open commands. Any thread.
  void fail(Status status) {
    eventLoop.execute(() -> {
      send();
      if (!ended) {
        end();
        out.onError(status.asRuntimeException());
      }
    });
  }

  /// Queues a response after a delay.
  void answerAfter(long delayMillis, long id, Response response) {
    if (delayMillis == 0) {
      answer(id, response);
      return;
    }
    long millis =
        Long.compareUnsigned(delayMillis, EMPTY_DELAY_MILLIS_MAX) > 0
            ? EMPTY_DELAY_MILLIS_MAX
            : delayMillis;
    var _ = eventLoop.schedule(() -> answer(id, response), millis, TimeUnit.MILLISECONDS);
  }

  private void send() {
    turnAsked.set(false);
    if (ended) {
      forget();
      return;
    }
    while (out.isReady()) {
      arrived();
      var message = gather();
      if (message == null) {
        break;
      }
      if (!NetworkMemory.hadRoom(() -> out.onNext(message))) {
        end();
        return;
      }
    }
    if (holdingBack) {
      readOn();
    }
    if (halfClosed && underWay == 0 && !ended) {
      ended = true;
      out.onCompleted();
    }
  }

  private @Nullable BatchCommandsResponse gather() {
    Finished next = finished.relaxedPoll();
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
          message.getRequestIdsCount() >= MESSAGE_ANSWERS_MAX || bytes >= MESSAGE_BYTES_MAX;
      next = full ? null : finished.relaxedPoll();
    }
    underWay -= message.getRequestIdsCount();
    answerBytesWaiting.addAndGet(-bytes);
    // client-go reads the feedback only from the envelope, also when it has asked for it.
    long now = commands.load().clock().monotonicNanos();
    if (feedbackRequested || now - feedbackDueNanos >= 0) {
      feedbackDueNanos = now + FEEDBACK_INTERVAL_NANOS;
      message.setHealthFeedback(commands.load().feedback().next());
    }
    return message.setTransportLayerLoad(commands.load().percent().getAsInt()).build();
  }

  /// Requests the next message, unless too much is in flight.
  private void readOn() {
    holdingBack =
        underWay >= COMMANDS_UNDER_WAY_MAX || answerBytesWaiting.get() >= ANSWER_BYTES_WAITING_MAX;
    if (!holdingBack && !ended) {
      out.request(1);
    }
  }
}
