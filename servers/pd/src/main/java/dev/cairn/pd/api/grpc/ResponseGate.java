package dev.cairn.pd.api.grpc;

import com.google.protobuf.Message;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.api.admission.ResponseQuota;
import dev.cairn.pd.api.admission.ResponseRefusedException;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// Charges every gRPC response to the [ResponseQuota] before it is serialized, and ends the call if
/// it does not fit. Until then a message only refers to PD's keys and values. Thread-safe.
final class ResponseGate implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var charged = new ChargedCall<>(call, ServiceRequestContext.current());
    var listener = next.startCall(charged, headers);
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return listener;
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onReady() {
        charged.onRead();
        super.onReady();
      }
    };
  }

  static Status status(ResponseRefusedException refusal) {
    return (refusal.isTooLarge() ? Status.RESOURCE_EXHAUSTED : Status.UNAVAILABLE)
        .withDescription(refusal.getMessage());
  }

  private static final class ChargedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final ServiceRequestContext context;

    /// The counted messages that were sent since the queue was last empty.
    private final AtomicLong unreadBytes = new AtomicLong();

    private volatile boolean isRefused;

    ChargedCall(ServerCall<Q, R> call, ServiceRequestContext context) {
      super(call);
      this.context = context;
    }

    @Override
    public void sendMessage(R message) {
      if (isRefused) {
        return;
      }
      long bytes =
          message instanceof Message known ? Integer.toUnsignedLong(known.getSerializedSize()) : 0;
      if (bytes > ResponseQuota.UNCOUNTED_BYTES_MAX) {
        try {
          ResponseQuota.of(context).growTo(unreadBytes.addAndGet(bytes));
        } catch (ResponseRefusedException refusal) {
          refuse(status(refusal));
          return;
        }
      }
      super.sendMessage(message);
    }

    /// A cancellation also tells the service of a stream to stop.
    private void refuse(Status status) {
      isRefused = true;
      if (getMethodDescriptor().getType().serverSendsOneMessage()) {
        super.close(status, new Metadata());
      } else {
        context.cancel(status.asRuntimeException());
      }
    }

    void onRead() {
      if (unreadBytes.getAndSet(0) > 0) {
        ResponseQuota.of(context).release();
      }
    }

    @Override
    public boolean isReady() {
      return !isRefused && super.isReady();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!isRefused) {
        super.close(status, trailers);
      }
    }
  }
}
