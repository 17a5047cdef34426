package dev.cairn.pd.api.grpc;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Stops reading a stream while its client does not read the responses, which Armeria would queue
/// without limit. Thread-safe.
final class UnreadResponseLimit implements ServerInterceptor {
  private static final long UNREAD_BYTES_MAX = 256 << 10;

  /// The memory of a queued response besides its content.
  private static final int OVERHEAD_BYTES = 256;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor().getType() != MethodType.BIDI_STREAMING) {
      return next.startCall(call, headers);
    }
    var paced = new PacedCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(paced, headers)) {
      @Override
      public void onReady() {
        paced.resume();
        super.onReady();
      }
    };
  }

  private static final class PacedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /// What was sent since the queue was last empty.
    private final AtomicLong sentBytes = new AtomicLong();

    private final AtomicInteger withheld = new AtomicInteger();

    PacedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(R message) {
      int bytes = message instanceof Message known ? known.getSerializedSize() : 0;
      sentBytes.addAndGet((long) bytes + OVERHEAD_BYTES);
      super.sendMessage(message);
    }

    @Override
    public void request(int count) {
      if (sentBytes.get() <= UNREAD_BYTES_MAX) {
        super.request(count);
        return;
      }
      withheld.addAndGet(count);
      if (isReady()) {
        resume();
      }
    }

    void resume() {
      sentBytes.set(0);
      int count = withheld.getAndSet(0);
      if (count > 0) {
        super.request(count);
      }
    }
  }
}
