package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Loop;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// An RPC for one request. Confined to the loop of its connection.
///
/// The request is written only once there is a connection, so that the client knows whether it was
/// sent.
///
/// @param <Q> the request type
/// @param <R> the response type

final class UnaryCall<Q, R> extends ClientCall.Listener<R> {
  private final PendingRequest<Q, R> request;
  private final ClientCall<Q, R> call;
  private final Loop loop;
  private final BiConsumer<Status, @Nullable R> onEnd;
  private @Nullable R response;

  UnaryCall(
      Channel channel,
      PendingRequest<Q, R> request,
      Loop loop,
      BiConsumer<Status, @Nullable R> onEnd) {
    this.request = request;
    this.loop = loop;
    this.onEnd = onEnd;
    this.call =
        channel.newCall(
            request.method, CallOptions.DEFAULT.withStreamTracerFactory(new StreamDetector()));
  }

  void start() {
    call.start(this, new Metadata());
    call.request(2);
  }

  private void write() {
    if (!request.result.isDone()) {
      request.isSent = true;
      call.sendMessage(request.request);
      call.halfClose();
    }
  }

  void cancel() {
    call.cancel("the client stopped waiting", null);
  }

  @Override
  public void onMessage(R message) {
    response = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(() -> onEnd.accept(status, status.isOk() ? response : null));
  }

  /// gRPC creates a stream only on an established connection. It has no `onReady` for unary calls.
  private final class StreamDetector extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes attributes, Metadata streamHeaders) {
          loop.execute(UnaryCall.this::write);
        }
      };
    }
  }
}
