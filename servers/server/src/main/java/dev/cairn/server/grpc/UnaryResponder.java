package dev.cairn.server.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;

/// Responds to a unary call.
final class UnaryResponder<Q, R> implements Responder<R> {
  private final Q request;
  private final ServerCallStreamObserver<R> observer;
  private final UndeterminedCommits undetermined;
  private final AtomicLong heldBytes;
  private final Runnable releaseQuota;

  /// Must be called on the thread on which the call arrived.
  UnaryResponder(
      Q request,
      StreamObserver<R> observer,
      ResponseMemoryQuota responseQuota,
      UndeterminedCommits undetermined) {
    this.request = request;
    this.observer = (ServerCallStreamObserver<R>) observer;
    this.undetermined = undetermined;
    var held = new AtomicLong();
    this.heldBytes = held;
    // Must not capture `this`: the call would keep the request, outside of any quota, for as long
    // as the client leaves the response unread.
    this.releaseQuota = () -> responseQuota.release(held.getAndSet(0));
    this.observer.setOnCloseHandler(releaseQuota);
    this.observer.setOnCancelHandler(releaseQuota);
  }

  @Override
  public boolean isCancelled() {
    return observer.isCancelled();
  }

  @Override
  public boolean failIfUndetermined(R response) {
    var failure = undetermined.unaryFailure(request, response);
    if (failure != null) {
      observer.onError(failure.asRuntimeException());
    }
    return failure != null;
  }

  @Override
  public boolean send(R response, long held) {
    heldBytes.set(held);
    boolean isSent =
        NetworkMemory.trySend(() -> {
          observer.onNext(response);
          observer.onCompleted();
        });
    if (!isSent || observer.isCancelled()) {
      releaseQuota.run();
    }
    return isSent;
  }

  @Override
  public void abort(Status status) {
    undetermined.onAbort(request, status);
    observer.onError(status.asRuntimeException());
  }

  @Override
  public void onException(RuntimeException bug, boolean isUnanswered) {
    if (isUnanswered) {
      abort(Status.INTERNAL.withDescription(bug.toString()));
    }
  }
}
