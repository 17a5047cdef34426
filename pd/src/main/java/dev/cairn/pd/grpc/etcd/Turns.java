package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.revisions.Refusal;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/// The server side of a bidirectional stream that reads the next request only after the previous
/// one is handled, and ends at most once. Thread-safe.
final class Turns<T> {
  private final ServerCallStreamObserver<T> out;
  private boolean answering;
  private boolean noMore;
  private boolean over;

  /// Must be created before the service method returns.
  Turns(StreamObserver<T> out) {
    this.out = (ServerCallStreamObserver<T>) out;
    this.out.disableAutoRequest();
    this.out.request(1);
  }

  /// Marks a request as in progress. Returns false if the stream has ended.
  synchronized boolean asked() {
    answering = true;
    return !over;
  }

  /// Marks the request as handled and reads the next.
  synchronized void answered() {
    answering = false;
    if (noMore) {
      complete();
    } else if (!over) {
      out.request(1);
    }
  }

  synchronized void send(T message) {
    if (!over) {
      out.onNext(message);
    }
  }

  synchronized boolean isReady() {
    return !over && out.isReady();
  }

  /// The client has sent its last request and may still be waiting for the response.
  synchronized void noMore() {
    noMore = true;
    if (!answering) {
      complete();
    }
  }

  synchronized void refuse(Refusal why) {
    if (!over) {
      over = true;
      out.onError(Lead.status(why));
    }
  }

  /// The client has disconnected.
  synchronized void abandon() {
    over = true;
  }

  private void complete() {
    if (!over) {
      over = true;
      out.onCompleted();
    }
  }
}
