package dev.cairn.server.grpc;

import dev.cairn.engine.replicated.Stages;
import dev.cairn.server.operation.Answer;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.kvrpcpb.Context;

/// Sends the response of a unary call, within the response quota, and records its duration.
final class UnaryAnswer<R> implements Answer<R> {
  private final ServerCallStreamObserver<R> observer;
  private final Outgoing outgoing;
  private final GrpcMetrics.Timer timer;
  private final Context context;
  private final Stages stages;
  private final AtomicLong held = new AtomicLong();
  private boolean sent;

  /// Must be called on the thread on which the call arrived.
  UnaryAnswer(
      StreamObserver<R> observer, Outgoing outgoing, GrpcMetrics.Timer timer, Context context) {
    this.observer = (ServerCallStreamObserver<R>) observer;
    this.outgoing = outgoing;
    this.timer = timer;
    this.context = context;
    this.stages = timer.arrived();
    this.observer.setOnCloseHandler(this::gone);
    this.observer.setOnCancelHandler(this::gone);
  }

  @Override
  public void send(R response) {
    sent = true;
    var given = outgoing.give(response);
    held.set(given.held());
    if (NetworkMemory.hadRoom(
        () -> {
          observer.onNext(given.response());
          observer.onCompleted();
        })) {
      timer.answered(context, stages, response);
    } else {
      gone();
    }
    if (observer.isCancelled()) {
      gone();
    }
  }

  /// The stage timings of the request.
  Stages stages() {
    return stages;
  }

  private void gone() {
    outgoing.gone(held.getAndSet(0));
  }

  /// Fails the call instead of sending `response`.
  void fail(Status status, R response) {
    sent = true;
    observer.onError(status.asRuntimeException());
    timer.answered(context, stages, response);
  }

  /// Fails the call after the handler threw on the dispatching thread.
  void fail(RuntimeException bug) {
    if (!sent) {
      observer.onError(Status.INTERNAL.withDescription(bug.toString()).asRuntimeException());
    }
  }
}
