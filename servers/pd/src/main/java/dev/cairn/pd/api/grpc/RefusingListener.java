package dev.cairn.pd.api.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.Predicate;

/// Ends a unary call with `refusal` if its request matches, so that the service never sees it.
final class RefusingListener<Q> extends SimpleForwardingServerCallListener<Q> {
  private final ServerCall<Q, ?> call;
  private final Predicate<Q> refuses;
  private final Status refusal;
  private boolean isRefused;

  RefusingListener(
      ServerCall<Q, ?> call,
      ServerCall.Listener<Q> delegate,
      Predicate<Q> refuses,
      Status refusal) {
    super(delegate);
    this.call = call;
    this.refuses = refuses;
    this.refusal = refusal;
  }

  @Override
  public void onMessage(Q request) {
    if (isRefused) {
      return;
    }
    isRefused = refuses.test(request);
    if (isRefused) {
      call.close(refusal, new Metadata());
    } else {
      super.onMessage(request);
    }
  }

  @Override
  public void onHalfClose() {
    if (!isRefused) {
      super.onHalfClose();
    }
  }
}
