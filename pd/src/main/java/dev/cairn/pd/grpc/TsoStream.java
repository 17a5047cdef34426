package dev.cairn.pd.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.pd.tso.Timestamp;
import dev.cairn.pd.tso.TimestampOracle;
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

  private final Calls calls;
  private final TimestampOracle oracle;
  private final ServerCallStreamObserver<TsoResponse> out;
  private final ArrayDeque<TsoRequest> waiting = new ArrayDeque<>();
  private boolean completed;
  private boolean over;

  TsoStream(Calls calls, TimestampOracle oracle, StreamObserver<TsoResponse> out) {
    this.calls = calls;
    this.oracle = oracle;
    this.out = (ServerCallStreamObserver<TsoResponse>) out;
    // With a cancel handler set, responding to a disconnected client does not throw.
    this.out.setOnCancelHandler(this::leave);
  }

  @Override
  public synchronized void onNext(TsoRequest request) {
    if (over) {
      return;
    }
    if (!calls.admits(request.getHeader(), out)) {
      over = true;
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
        answer(request, last);
      } else {
        waiting.addLast(request);
        if (!calls.runDurably(this::answerWaiting)) {
          fail(
              Status.UNAVAILABLE.withDescription(
                  "PD is busy: too many requests are waiting for metadata commits"));
        }
      }
    } catch (IllegalArgumentException e) {
      fail(Calls.invalid(e));
    } catch (CairnException e) {
      fail(calls.failed(e));
    }
  }

  private void answerWaiting() {
    for (var request = first(); request != null; request = first()) {
      try {
        var last = oracle.next(request.getCount());
        synchronized (this) {
          if (!over) {
            answer(request, last);
          }
          waiting.pollFirst();
          if (waiting.isEmpty()) {
            complete();
            return;
          }
        }
      } catch (IllegalArgumentException e) {
        fail(Calls.invalid(e));
      } catch (CairnException e) {
        fail(calls.failed(e));
      }
    }
  }

  private synchronized @Nullable TsoRequest first() {
    return over ? null : waiting.peekFirst();
  }

  private void answer(TsoRequest request, Timestamp last) {
    out.onNext(
        TsoResponse.newBuilder()
            .setHeader(calls.ok())
            .setCount(request.getCount())
            .setTimestamp(PdpbCodec.toProto(last))
            .build());
  }

  private void fail(Status status) {
    fail(status.asRuntimeException());
  }

  private synchronized void fail(StatusRuntimeException status) {
    if (!over) {
      over = true;
      out.onError(status);
    }
  }

  private synchronized void leave() {
    over = true;
  }

  @Override
  public void onError(Throwable thrown) {
    leave();
  }

  @Override
  public synchronized void onCompleted() {
    completed = true;
    if (waiting.isEmpty()) {
      complete();
    }
  }

  private synchronized void complete() {
    if (completed && !over) {
      over = true;
      out.onCompleted();
    }
  }
}
