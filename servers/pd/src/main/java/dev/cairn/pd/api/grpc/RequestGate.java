package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.stream.HttpDecoder;
import com.linecorp.armeria.common.stream.StreamMessage;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Passes on the content of one request as far as its [RequestQuota] allows. It refuses by failing
/// the content with a [io.grpc.StatusRuntimeException]. Confined to the request's event loop.
abstract sealed class RequestGate implements HttpDecoder<HttpData>
    permits GrpcRequestGate, HttpBodyGate {
  /// How long a message may hold memory while it arrives. Its sender may have vanished.
  private static final Duration ARRIVAL_MAX = Duration.ofMinutes(2);

  private final ServiceRequestContext context;
  private final RequestQuota.Reservation reservation;
  private @Nullable StreamMessage<HttpData> content;
  private @Nullable Future<?> arrivalTimer;
  private boolean ended;

  RequestGate(ServiceRequestContext context, RequestQuota quota) {
    this.context = context;
    this.reservation = quota.newReservation();
  }

  /// The request with its content behind this gate.
  final HttpRequest guard(HttpRequest request) {
    var checked = request.decode(this, context.alloc());
    content = checked;
    var guarded = HttpRequest.of(request.headers(), checked);
    context.updateRequest(guarded);
    var _ = context.log().whenComplete().thenRun(this::end);
    return guarded;
  }

  /// Holds `bytes` in all until [#release] or the end of the call. [#onArrived] must follow in
  /// time.
  final void reserve(long bytes) {
    if (ended) {
      throw Status.CANCELLED.withDescription("the call has ended").asRuntimeException();
    }
    reservation.growTo(bytes);
    if (arrivalTimer == null) {
      arrivalTimer =
          context
              .eventLoop()
              .withoutContext()
              .schedule(this::onTimeout, ARRIVAL_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  final void onArrived() {
    if (arrivalTimer != null) {
      arrivalTimer.cancel(false);
      arrivalTimer = null;
    }
  }

  final void release() {
    onArrived();
    reservation.release();
  }

  private void end() {
    if (context.eventLoop().inEventLoop()) {
      ended = true;
      release();
    } else {
      context.eventLoop().withoutContext().execute(this::end);
    }
  }

  private void onTimeout() {
    var refusal =
        Status.UNAVAILABLE
            .withDescription(
                "the request has not arrived within the limit of %d s"
                    .formatted(ARRIVAL_MAX.toSeconds()))
            .asRuntimeException();
    processOnError(refusal);
    if (content != null) {
      content.abort(refusal);
    }
    release();
  }
}
