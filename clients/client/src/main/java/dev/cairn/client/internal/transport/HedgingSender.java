package dev.cairn.client.internal.transport;

import dev.cairn.client.routing.Hedging;
import dev.cairn.client.routing.Router;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends a request once, and a slow replica read also to a second replica, as [Hedging] decides.
/// Thread-safe; no method blocks.
public final class HedgingSender {
  private final StoreTransport transport;
  private final Router router;
  private final Function<Duration, CompletableFuture<@Nullable Void>> timers;

  /// `timers` starts a timer, which ends when its future is cancelled.
  public HedgingSender(
      StoreTransport transport,
      Router router,
      Function<Duration, CompletableFuture<@Nullable Void>> timers) {
    this.transport = transport;
    this.router = router;
    this.timers = timers;
  }

  /// Like [StoreTransport#send]. The second replica's response is used only if it served the read,
  /// so every failure is that of `store`.
  public <Q, R> CompletableFuture<SendOutcome<R>> send(
      long store, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    var first = transport.send(store, method, request, timeout);
    if (!Hedging.isReplicaRead(MessageFields.context(request))) {
      return first;
    }
    var result = new CompletableFuture<SendOutcome<R>>();
    var timer = timers.apply(router.hedging().onRead(store));
    var unusedTimer = timer.thenRun(() -> hedge(method, request, timeout, result));
    var unusedFirst =
        first.thenAccept(outcome -> {
          timer.cancel(false);
          result.complete(outcome);
        });
    return result;
  }

  private <Q, R> void hedge(
      MethodDescriptor<Q, R> method,
      Q request,
      Duration timeout,
      CompletableFuture<SendOutcome<R>> result) {
    var peer = router.hedging().secondReplica(MessageFields.context(request));
    if (peer == null) {
      return;
    }
    router.metrics().onHedge();
    var unused =
        transport
            .send(peer.getStoreId(), method, MessageFields.withPeer(request, peer), timeout)
            .thenAccept(outcome -> {
              if (MessageFields.isServed(outcome.response())) {
                result.complete(outcome);
              }
            });
  }
}
