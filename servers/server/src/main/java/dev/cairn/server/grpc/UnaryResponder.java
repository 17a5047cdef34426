package dev.cairn.server.grpc;

import dev.cairn.engine.replicated.Stages;
import dev.cairn.server.handler.ResponseCallback;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.kvrpcpb.Context;

/// Sends the response of a unary call, within the response quota, and records its duration.
final class UnaryResponder<R> implements ResponseCallback<R> {
  private final ServerCallStreamObserver<R> observer;
  private final ResponseMemoryQuota responseQuota;
  private final GrpcMetrics.Timer timer;
  private final Context context;
  private final Stages stages;
  private final AtomicLong held = new AtomicLong();

  /// Must be called on the thread on which the call arrived.
  UnaryResponder(
      StreamObserver<R> observer,
      ResponseMemoryQuota responseQuota,
      GrpcMetrics.Timer timer,
      Context context) {
    this.observer = (ServerCallStreamObserver<R>) observer;
    this.responseQuota = responseQuota;
    this.timer = timer;
    this.context = context;
    this.stages = timer.start();
    this.observer.setOnCloseHandler(this::releaseQuota);
    this.observer.setOnCancelHandler(this::releaseQuota);
  }

  @Override
  public void send(R response) {
    var reserved = responseQuota.reserve(response);
    held.set(reserved.held());
    if (NetworkMemory.trySend(
        () -> {
          observer.onNext(reserved.response());
          observer.onCompleted();
        })) {
      timer.onResponse(context, stages, response);
    } else {
      releaseQuota();
    }
    if (observer.isCancelled()) {
      releaseQuota();
    }
  }

  @Override
  public boolean isCancelled() {
    return observer.isCancelled();
  }

  /// The stage timings of the request.
  Stages stages() {
    return stages;
  }

  private void releaseQuota() {
    responseQuota.release(held.getAndSet(0));
  }

  /// Fails the call instead of sending `response`.
  void fail(Status status, R response) {
    observer.onError(status.asRuntimeException());
    timer.onResponse(context, stages, response);
  }
}
