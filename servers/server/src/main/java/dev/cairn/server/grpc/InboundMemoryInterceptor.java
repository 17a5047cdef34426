package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the network memory of partly received unary requests; see [InboundReservation]. Above the
/// limit a call gets ServerIsBusy, before its request is read or partway through. Otherwise a burst
/// of large requests could take all buffers with none of them complete, and connections would hang.
///
/// [StreamMemoryInterceptor] does the same for streams. Thread-safe.
final class InboundMemoryInterceptor extends ServerStreamTracer.Factory
    implements ServerInterceptor {
  private static final long INITIAL_MEAN_BYTES = 4 << 10;

  private final MemoryQuota quota;
  private final ConnectionTracker connections;
  private final ConcurrentHashMap<String, AtomicLong> meanSizeByMethod = new ConcurrentHashMap<>();

  InboundMemoryInterceptor(MemoryQuota quota, ConnectionTracker connections) {
    this.quota = quota;
    this.connections = connections;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new InboundReservation(quota);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var reservation = InboundReservation.KEY.get();
    if (reservation == null || call.getMethodDescriptor().getType() != MethodType.UNARY) {
      return next.startCall(call, headers);
    }
    // Only here is the method known to exist. The tracer sees any name that a client sends.
    var mean =
        meanSizeByMethod.computeIfAbsent(
            call.getMethodDescriptor().getFullMethodName(),
            _ -> new AtomicLong(INITIAL_MEAN_BYTES));
    if (!reservation.tryReserve(mean, () -> refuse(call))) {
      refuse(call);
      return new ServerCall.Listener<>() {};
    }
    return new ReservationListener<>(next.startCall(call, headers), reservation);
  }

  private <Q, R> void refuse(ServerCall<Q, R> call) {
    var response = busyResponse(call.getMethodDescriptor());
    if (response == null) {
      call.close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "too many large requests are arriving; retry later"),
          new Metadata());
    } else {
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      call.close(Status.OK, new Metadata());
    }
    connections.resetRespondedStreams(call.getAttributes());
  }

  @SuppressWarnings("unchecked") // the response is a message of the method's own type
  private <Q, R> @Nullable R busyResponse(MethodDescriptor<Q, R> method) {
    if (method.getResponseMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<R> known
        && known.getMessagePrototype() instanceof Message prototype) {
      var field = prototype.getDescriptorForType().findFieldByName("region_error");
      if (field != null) {
        RegionError busy = quota.busyError();
        return (R)
            prototype.newBuilderForType().setField(field, ErrorMapper.regionError(busy)).build();
      }
    }
    return null;
  }

  /// Hides from the service a call that was rejected partway through its request.
  private static final class ReservationListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final InboundReservation reservation;

    ReservationListener(ServerCall.Listener<Q> delegate, InboundReservation reservation) {
      super(delegate);
      this.reservation = reservation;
    }

    @Override
    public void onMessage(Q message) {
      if (!reservation.isRefused()) {
        reservation.onReceived(message instanceof Message known ? known.getSerializedSize() : 0);
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!reservation.isRefused()) {
        super.onHalfClose();
      }
    }
  }
}
