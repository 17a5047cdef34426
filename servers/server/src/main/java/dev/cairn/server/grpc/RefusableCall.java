package dev.cairn.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/// A call that an interceptor may end while its service is using it. To the service it then looks
/// as if the client had cancelled. Thread-safe.
final class RefusableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final ConnectionTracker connections;
  private boolean closed;
  private volatile boolean refused;

  RefusableCall(ServerCall<Q, R> call, ConnectionTracker connections) {
    super(call);
    this.connections = connections;
  }

  /// Ends the call with `status`, unless it has ended.
  synchronized void refuse(Status status) {
    if (!closed) {
      close(status, new Metadata());
    }
    refused = true;
    connections.resetRespondedStreams(getAttributes());
  }

  /// Wraps the listener of the service that was given this call.
  Listener<Q> listener(Listener<Q> service) {
    return new SimpleForwardingServerCallListener<>(service) {
      @Override
      public void onMessage(Q message) {
        if (!refused) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }

      @Override
      public void onComplete() {
        if (refused) {
          super.onCancel();
        } else {
          super.onComplete();
        }
      }
    };
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!refused) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (!refused) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!refused) {
      closed = true;
      super.close(status, trailers);
    }
  }
}
