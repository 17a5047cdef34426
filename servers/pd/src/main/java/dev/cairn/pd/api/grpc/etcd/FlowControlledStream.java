package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdError;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/// The server side of a bidirectional stream that reads the next request only after the previous
/// one is handled, and ends at most once. Thread-safe.
public final class FlowControlledStream<T> {
  private final ServerCallStreamObserver<T> out;
  private boolean requestInProgress;
  private boolean halfClosed;
  private boolean ended;

  /// Must be created before the service method returns.
  public FlowControlledStream(StreamObserver<T> out) {
    this.out = (ServerCallStreamObserver<T>) out;
    this.out.disableAutoRequest();
    this.out.request(1);
  }

  /// Marks a request as in progress. Returns false if the stream has ended.
  public synchronized boolean beginRequest() {
    requestInProgress = true;
    return !ended;
  }

  /// Marks the request as handled and reads the next.
  public synchronized void finishRequest() {
    requestInProgress = false;
    if (halfClosed) {
      complete();
    } else if (!ended) {
      out.request(1);
    }
  }

  public synchronized void send(T message) {
    if (!ended) {
      out.onNext(message);
    }
  }

  public synchronized boolean isReady() {
    return !ended && out.isReady();
  }

  /// The client has sent its last request and may still be waiting for the response.
  public synchronized void onHalfClose() {
    halfClosed = true;
    if (!requestInProgress) {
      complete();
    }
  }

  public synchronized void fail(EtcdError error) {
    if (!ended) {
      ended = true;
      out.onError(LeaderGuard.status(error));
    }
  }

  /// The client has disconnected.
  public synchronized void onCancel() {
    ended = true;
  }

  private void complete() {
    if (!ended) {
      ended = true;
      out.onCompleted();
    }
  }
}
