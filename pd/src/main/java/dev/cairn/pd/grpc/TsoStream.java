package dev.cairn.pd.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.pd.tso.Timestamp;
import dev.cairn.pd.tso.TsoAllocator;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import org.jspecify.annotations.Nullable;

/// Handles a TSO stream: one response per request, in order. An error ends the stream with a gRPC
/// status, because clients ignore header errors here.
///
/// Requests are served on the receiving thread. If the oracle must wait, that request and those
/// behind it move to the commit pool.
final class TsoStream implements StreamObserver<TsoRequest> {
  private static final int WAITING_MAX = 10_000;

  private final RpcDispatcher dispatcher;
  private final TsoAllocator oracle;
  private final ServerCallStreamObserver<TsoResponse> out;
  private final ArrayDeque<TsoRequest> waiting = new ArrayDeque<>();
  private boolean halfClosed;
  private boolean ended;

  TsoStream(RpcDispatcher dispatcher, TsoAllocator oracle, StreamObserver<TsoResponse> out) {
    this.dispatcher = dispatcher;
    this.oracle = oracle;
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
    if (!waiting.isEmpty()) {
      if (waiting.size() >= WAITING_MAX) {
        fail(
            Status.UNAVAILABLE.withDescription(
                "PD is busy: too many TSO requests are waiting for a metadata commit"));
      } else {
        waiting.addLast(request);
      }
      return;
    }
    try {
      var last = oracle.tryNext(request.getCount());
      if (last != null) {
        respond(request, last);
      } else {
        waiting.addLast(request);
        if (!dispatcher.trySubmitToCommitPool(this::drainWaiting)) {
          fail(
              Status.UNAVAILABLE.withDescription(
                  "PD is busy: too many requests are waiting for metadata commits"));
        }
      }
    } catch (IllegalArgumentException e) {
      fail(RpcDispatcher.invalidArgument(e));
    } catch (CairnException e) {
      fail(dispatcher.onFailure(e));
    }
  }

  private void drainWaiting() {
    for (var request = peekWaiting(); request != null; request = peekWaiting()) {
      try {
        var last = oracle.next(request.getCount());
        synchronized (this) {
          if (!ended) {
            respond(request, last);
          }
          waiting.pollFirst();
          if (waiting.isEmpty()) {
            completeIfHalfClosed();
            return;
          }
        }
      } catch (IllegalArgumentException e) {
        fail(RpcDispatcher.invalidArgument(e));
      } catch (CairnException e) {
        fail(dispatcher.onFailure(e));
      }
    }
  }

  private synchronized @Nullable TsoRequest peekWaiting() {
    return ended ? null : waiting.peekFirst();
  }

  private void respond(TsoRequest request, Timestamp last) {
    out.onNext(
        TsoResponse.newBuilder()
            .setHeader(dispatcher.okHeader())
            .setCount(request.getCount())
            .setTimestamp(PdpbCodec.toProto(last))
            .build());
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
