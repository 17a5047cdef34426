package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.server.admission.MemoryQuota;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Forwards calls to another store for clients that cannot reach it. They name it in the header
/// `tikv-forwarded-host`, by the address that PD gave them.
///
/// Each side of a stream is read no faster than the other accepts. Unary requests and responses
/// count against the request quota. The caller's deadline and cancellation apply to both sides.
/// Thread-safe.
public final class ForwardingProxy implements ServerInterceptor {
  private static final Metadata.Key<String> FORWARDED_HOST =
      Metadata.Key.of("tikv-forwarded-host", Metadata.ASCII_STRING_MARSHALLER);

  private static final Status QUOTA_EXCEEDED =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "requests in flight have reached their memory limit; retry later");

  private final ChannelPool channels;
  private final Predicate<String> isStore;
  private final MemoryQuota quota;

  /// Forwards only to addresses that `isStore` accepts.
  public ForwardingProxy(ChannelPool channels, Predicate<String> isStore, MemoryQuota quota) {
    this.channels = channels;
    this.isStore = isStore;
    this.quota = quota;
  }

  /// Wraps `service`, which then receives only the calls that are not forwarded.
  public BindableService wrap(BindableService service) {
    return () -> ServerInterceptors.intercept(service, this);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var address = headers.get(FORWARDED_HOST);
    if (address == null) {
      return next.startCall(call, headers);
    }
    if (!isStore.test(address)) {
      var reason = "no store is known at " + address + "; if it has just joined, retry shortly";
      call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var forwarded =
        channels.channel(address).newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
    var responses = new ResponseForwarder<>(call, forwarded, new CallReservation(quota));
    responses.requestFlow.begin();
    return new RequestForwarder<>(forwarded, responses);
  }

  /// Flow control for one direction: requests the next message once the last was forwarded and the
  /// receiver is ready. Thread-safe.
  private abstract static class FlowDirection {
    /// Starts as true, so that nothing is requested before [#begin].
    private boolean requested = true;

    abstract boolean isReceiverReady();

    abstract void requestNext();

    /// Requests the first message unconditionally, because unary calls never signal readiness.
    final synchronized void begin() {
      requestNext();
    }

    final synchronized void onForwarded() {
      requested = false;
      resume();
    }

    final synchronized void resume() {
      if (!requested && isReceiverReady()) {
        requested = true;
        requestNext();
      }
    }
  }

  /// The memory of a unary request and its response, held until the call ends. Streams are bounded
  /// by their flow control window instead. Thread-safe.
  private static final class CallReservation {
    private final MemoryQuota quota;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean released;

    CallReservation(MemoryQuota quota) {
      this.quota = quota;
    }

    /// Reserves memory for a message and returns whether it fits.
    boolean tryReserve(MethodDescriptor<?, ?> method, Object message) {
      if (method.getType() != MethodType.UNARY || !(message instanceof Message known)) {
        return true;
      }
      int size = known.getSerializedSize();
      if (!quota.tryAcquire(size)) {
        return false;
      }
      bytes.addAndGet(size);
      if (released) {
        release();
      }
      return true;
    }

    void release() {
      released = true;
      long all = bytes.getAndSet(0);
      if (all > 0) {
        quota.release(all);
      }
    }
  }

  /// Forwards the client's requests. The call to the other store starts with the first of them.
  private static final class RequestForwarder<Q, R> extends ServerCall.Listener<Q> {
    private final ClientCall<Q, R> forwarded;
    private final ResponseForwarder<Q, R> responses;
    private boolean started;
    private boolean isRefused;

    RequestForwarder(ClientCall<Q, R> forwarded, ResponseForwarder<Q, R> responses) {
      this.forwarded = forwarded;
      this.responses = responses;
    }

    private void startOnce() {
      if (!started) {
        started = true;
        // Without the forwarding header, so that the other store serves the call itself.
        forwarded.start(responses, CallerNames.forwardingHeaders());
        responses.responseFlow.begin();
      }
    }

    @Override
    public void onMessage(Q message) {
      startOnce();
      isRefused = !responses.reserveOrCancel(message);
      if (!isRefused) {
        forwarded.sendMessage(message);
        responses.requestFlow.onForwarded();
      }
    }

    @Override
    public void onHalfClose() {
      startOnce();
      if (!isRefused) {
        forwarded.halfClose();
      }
    }

    @Override
    public void onCancel() {
      responses.reservation.release();
      if (started) {
        forwarded.cancel("cancelled by the client", null);
      }
    }

    @Override
    public void onComplete() {
      responses.reservation.release();
    }

    @Override
    public void onReady() {
      responses.responseFlow.resume();
    }
  }

  /// Forwards the other store's responses.
  private static final class ResponseForwarder<Q, R> extends ClientCall.Listener<R> {
    private final ServerCall<Q, R> call;
    private final ClientCall<Q, R> forwarded;
    private final CallReservation reservation;
    private final FlowDirection requestFlow;
    private final FlowDirection responseFlow;
    private volatile boolean overQuota;

    ResponseForwarder(
        ServerCall<Q, R> call, ClientCall<Q, R> forwarded, CallReservation reservation) {
      this.call = call;
      this.forwarded = forwarded;
      this.reservation = reservation;
      this.requestFlow =
          new FlowDirection() {
            @Override
            boolean isReceiverReady() {
              return forwarded.isReady();
            }

            @Override
            void requestNext() {
              call.request(1);
            }
          };
      this.responseFlow =
          new FlowDirection() {
            @Override
            boolean isReceiverReady() {
              return call.isReady();
            }

            @Override
            void requestNext() {
              forwarded.request(1);
            }
          };
    }

    /// Reserves memory for a message. If there is none, ends the call through [#onClose].
    boolean reserveOrCancel(Object message) {
      boolean reserved = reservation.tryReserve(call.getMethodDescriptor(), message);
      if (!reserved) {
        overQuota = true;
        forwarded.cancel(QUOTA_EXCEEDED.getDescription(), null);
      }
      return reserved;
    }

    @Override
    public void onHeaders(Metadata headers) {
      call.sendHeaders(headers);
    }

    @Override
    public void onMessage(R message) {
      if (reserveOrCancel(message)) {
        call.sendMessage(message);
        responseFlow.onForwarded();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      call.close(overQuota ? QUOTA_EXCEEDED : status, trailers);
    }

    @Override
    public void onReady() {
      requestFlow.resume();
    }
  }
}
