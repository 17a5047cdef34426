package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.pd.service.tso.TsoThrottle;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;

/// Handles a TSO stream: one response per request, in order. An error ends the stream with a gRPC
/// status, because clients ignore header errors here.
///
/// Requests are served on the receiving thread. A request waits, with those behind it, for a timer
/// if [TsoThrottle] delays it, and on the commit pool if the oracle must save its bound.
final class TsoStreamHandler implements StreamObserver<TsoRequest> {
  private static final int WAITING_MAX = 10_000;

  private final RpcDispatcher dispatcher;
  private final TsoAllocator oracle;
  private final ServerCallStreamObserver<TsoResponse> out;
  private final TsoThrottle throttle;
  private final ScheduledExecutorService eventLoop;

  /// The counts of the requests that have no response yet.
  private final ArrayDeque<Integer> waiting = new ArrayDeque<>();

  private boolean halfClosed;
  private boolean ended;

  TsoStreamHandler(RpcDispatcher dispatcher, TsoAllocator oracle, StreamObserver<TsoResponse> out) {
    this.dispatcher = dispatcher;
    this.oracle = oracle;
    this.throttle = new TsoThrottle(oracle);
    this.eventLoop = ServiceRequestContext.current().eventLoop().withoutContext();
    this.out = (ServerCallStreamObserver<TsoResponse>) out;
    // With a cancel handler set, responding to a disconnected client does not throw.
    this.out.setOnCancelHandler(this::markEnded);
  }

  @Override
  public synchronized void onNext(TsoRequest request) {
    if (ended) {
      return;
    }
    if (!dispatcher.checkClusterId(request.getHeader(), out)) {
      ended = true;
      return;
    }
    if (waiting.size() >= WAITING_MAX) {
      fail(
          Status.UNAVAILABLE.withDescription(
              "PD is busy: more than " + WAITING_MAX + " TSO requests are waiting on this stream"));
      return;
    }
    waiting.addLast(request.getCount());
    if (waiting.size() == 1) {
      serveWaiting();
    }
  }

  /// Serves requests until one must wait, and arranges to continue afterwards.
  private synchronized void serveWaiting() {
    try {
      while (!ended && !waiting.isEmpty()) {
        int count = waiting.getFirst();
        long delayMillis = throttle.delayMillis(count);
        if (delayMillis > 0) {
          var _ = eventLoop.schedule(this::serveWaiting, delayMillis, TimeUnit.MILLISECONDS);
          return;
        }
        var last = oracle.tryNext(count);
        if (last.isEmpty()) {
          if (!dispatcher.trySubmitToCommitPool(() -> serveAfterCommit(count))) {
            fail(
                Status.UNAVAILABLE.withDescription(
                    "PD is busy: too many requests are waiting for metadata commits"));
          }
          return;
        }
        respond(last.getAsLong());
      }
      completeIfHalfClosed();
    } catch (IllegalArgumentException e) {
      fail(RpcDispatcher.invalidArgument(e));
    } catch (CairnException e) {
      fail(dispatcher.onFailure(e));
    }
  }

  private void serveAfterCommit(int count) {
    try {
      var last = oracle.next(count);
      synchronized (this) {
        if (!ended) {
          respond(last);
          serveWaiting();
        }
      }
    } catch (CairnException e) {
      fail(dispatcher.onFailure(e));
    }
  }

  /// Responds to the first waiting request. It stays in the queue meanwhile, because sending may
  /// deliver the next request.
  private void respond(long last) {
    out.onNext(
        TsoResponse.newBuilder()
            .setHeader(dispatcher.okHeader())
            .setCount(waiting.getFirst())
            .setTimestamp(PdpbCodec.timestamp(last))
            .build());
    waiting.removeFirst();
  }

  private void fail(Status status) {
    fail(status.asRuntimeException());
  }

  private synchronized void fail(StatusRuntimeException status) {
    if (!ended) {
      ended = true;
      out.onError(status);
    }
  }

  private synchronized void markEnded() {
    ended = true;
  }

  @Override
  public void onError(Throwable thrown) {
    markEnded();
  }

  @Override
  public synchronized void onCompleted() {
    halfClosed = true;
    if (waiting.isEmpty()) {
      completeIfHalfClosed();
    }
  }

  private synchronized void completeIfHalfClosed() {
    if (halfClosed && !ended) {
      ended = true;
      out.onCompleted();
    }
  }
}
