package dev.cairn.client.internal.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.admission.Precedence;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.internal.transport.SendOutcome;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.CallLimiter.Destination;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Remedies;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.Target;
import dev.cairn.rpc.channel.Backoff;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Sends one raw request until its Region serves it. Thread-safe; no method blocks.
///
/// A request is retried while it certainly had no effect. A read is also retried after a lost
/// response; a write then fails with [UndeterminedException].
///
/// A request first waits for the [CallLimiter]. It counts towards the limit until it ends, so that
/// retries take the place of new calls instead of adding to them.
public final class RawSender {
  private final ClusterConnection cluster;
  private final Router router;
  private final KeyCodec codec;

  /// Creates a sender whose requests have the context and the key encoding of `codec`.
  public RawSender(ClusterConnection cluster, KeyCodec codec) {
    this.cluster = cluster;
    this.router = cluster.router();
    this.codec = codec;
  }

  /// Builds the request for each attempt. The attempts of one request never overlap.
  public interface RequestSource<Q> {
    /// The stored key whose Region gets the request.
    Key lookupKey();

    /// Null if `found` is the right Region; otherwise the key to look up next.
    default @Nullable Key nextLookupKey(RegionLocation found) {
      return null;
    }

    Q build(RegionLocation location, Context.Builder context);

    /// Whether a refusal would waste an earlier call, as for a further page of a scan.
    default boolean continuesEarlierCall() {
      return false;
    }

    /// The size of the value that it writes, if that may be large.
    default int valueBytes() {
      return 0;
    }

    /// Makes the next request smaller. Returns false if that is impossible.
    default boolean shrink() {
      return false;
    }
  }

  /// A response, and the Region that served it.
  public record Served<R>(RegionLocation location, R response) {}

  /// Fills the Region cache for these stored keys.
  CompletableFuture<@Nullable Void> lookUp(RawCall call, Collection<Key> stored) {
    return cluster.loader().loadAll(stored, call.deadline.remaining());
  }

  /// Sends a request for one wire key.
  public <Q, R> CompletableFuture<R> send(
      RawCall call, RawRpc<Q, R> rpc, ByteString key, Function<Context.Builder, Q> request) {
    return send(call, rpc, key, 0, request);
  }

  <Q, R> CompletableFuture<R> send(
      RawCall call,
      RawRpc<Q, R> rpc,
      ByteString key,
      int valueBytes,
      Function<Context.Builder, Q> request) {
    var stored = codec.toStored(key);
    var source =
        new RequestSource<Q>() {
          @Override
          public Key lookupKey() {
            return stored;
          }

          @Override
          public int valueBytes() {
            return valueBytes;
          }

          @Override
          public Q build(RegionLocation location, Context.Builder context) {
            return request.apply(context);
          }
        };
    return send(call, rpc, source).thenApply(Served::response);
  }

  /// Sends a request that depends on the Region that gets it.
  public <Q, R> CompletableFuture<Served<R>> send(
      RawCall call, RawRpc<Q, R> rpc, RequestSource<Q> source) {
    var request = new Request<>(call, rpc, source);
    request.step(request::attempt);
    return request.result;
  }

  private record Admission(Destination destination, Permit permit) {}

  private final class Request<Q, R> {
    private final CompletableFuture<Served<R>> result = new CompletableFuture<>();
    private final RawCall call;
    private final RawRpc<Q, R> rpc;
    private final RequestSource<Q> source;
    private @Nullable Backoff backoff;
    private @Nullable Admission admission;

    Request(RawCall call, RawRpc<Q, R> rpc, RequestSource<Q> source) {
      this.call = call;
      this.rpc = rpc;
      this.source = source;
    }

    /// Runs a step; an exception ends the request.
    @SuppressWarnings("CatchingUnchecked") // the caller gets it through the future
    void step(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }

    private <T extends @Nullable Object> void then(CompletableFuture<T> future, Consumer<T> next) {
      var unused =
          future.whenComplete((value, failure) -> {
            if (failure == null) {
              step(() -> next.accept(value));
            } else {
              fail(Futures.unchecked(failure));
            }
          });
    }

    private void fail(RuntimeException failure) {
      call.abort(failure);
      if (admission != null) {
        admission.permit.release(Result.OTHER);
      }
      result.completeExceptionally(Futures.wrap(failure));
    }

    /// Returns false if the request has to wait, after which it is routed anew.
    private boolean tryAdmit(Destination destination) {
      router.limiter().beforeWrite(destination, source.valueBytes());
      var permit = router.limiter().tryAcquire(destination);
      if (permit != null) {
        onAdmitted(destination, permit);
        return true;
      }
      boolean hasBegun = call.deadline.isAdmitted() || source.continuesEarlierCall();
      router
          .limiter()
          .enqueue(
              destination,
              hasBegun ? Precedence.BEGUN : Precedence.NEW,
              call.deadline,
              granted -> {
                if (granted == null) {
                  fail(router.limiter().refusal(call.name, destination));
                } else {
                  onAdmitted(destination, granted);
                  step(this::attempt);
                }
              });
      return false;
    }

    private void onAdmitted(Destination destination, Permit permit) {
      admission = new Admission(destination, permit);
      call.deadline.markAdmitted();
    }

    /// Reports an attempt to the limiter. One that failed keeps its place for the retry, unless a
    /// quota refused it, or it has to take turns with other calls for large values.
    private void report(SendOutcome<R> delivery) {
      var response = delivery.response();
      var outcome =
          response != null
              ? CallLimiter.resultOf(rpc.regionErrorOf(response))
              : delivery.outcome() == SendOutcome.Outcome.NO_RESPONSE
                  ? CallLimiter.resultOfNoResponse(call.deadline)
                  : Result.OTHER;
      var ended = Objects.requireNonNull(admission);
      if (outcome == Result.SERVED) {
        router.limiter().onServed(ended.destination, Objects.requireNonNull(response));
        ended.permit.release(backoff == null ? outcome : Result.SERVED_UNTIMED);
      } else if (outcome == Result.SERVED_UNTIMED
          || (outcome == Result.OVERLOADED && router.limiter().hasLargeValues(ended.destination))) {
        admission = null;
        ended.permit.release(outcome);
      } else {
        onAdmitted(ended.destination, router.limiter().force(ended.destination));
        ended.permit.release(outcome);
      }
    }

    void attempt() {
      call.checkActive();
      locate(source.lookupKey());
    }

    private void locate(Key first) {
      var key = first;
      for (var location = router.cached(key); location != null; location = router.cached(key)) {
        var next = source.nextLookupKey(location);
        if (next == null) {
          send(location);
          return;
        }
        key = next;
      }
      then(cluster.loader().load(key, call.deadline.remaining()), this::onLoaded);
    }

    private void onLoaded(Optional<RegionLocation> found) {
      call.checkActive();
      if (found.isEmpty()) {
        call.deadline.recordError("PD knows no Region for the key yet");
        retry();
        return;
      }
      var next = source.nextLookupKey(found.get());
      if (next == null) {
        send(router.requireAvailable(found.get()));
      } else {
        locate(next);
      }
    }

    private void send(RegionLocation location) {
      var mode = rpc.isWrite() ? ReadMode.LEADER : call.readMode;
      var target = router.replica(location, mode, call.deadline);
      var destination = Destination.of(rpc.kind(call, router.limiter()), target);
      if (admission == null && !tryAdmit(destination)) {
        return;
      }
      var timeout = call.deadline.remainingAtMost(call.options.attemptTimeout());
      var context = router.limiter().reportRefusals(destination, target.context(codec, timeout));
      var request = source.build(location, context);
      if (rpc.isWrite()) {
        call.beforeWrite();
      }
      then(
          cluster.sender().send(target.store(), rpc.method(), request, timeout),
          delivery -> onDelivery(target, delivery));
    }

    private void onDelivery(Target target, SendOutcome<R> delivery) {
      var response = delivery.response();
      // First, because a store repeats some of these errors as Region errors for other clients.
      var error = response == null ? "" : rpc.error().apply(response);
      if (!error.isEmpty()) {
        throw rejected(error, null);
      }
      var outcome =
          switch (delivery.outcome()) {
            case RESPONDED ->
                router.onResponse(
                    target, rpc.regionErrorOf(Objects.requireNonNull(response)), call.deadline);
            case NOT_SENT -> router.onNotSent(target, call.deadline);
            case NO_RESPONSE -> router.onNoResponse(target, call.deadline);
            case REJECTED -> throw rejected(delivery.reason(), delivery.cause());
          };
      // After the router, so that the calls admitted now know what it has learned.
      report(delivery);
      switch (outcome) {
        case SERVED ->
            result.complete(new Served<>(target.location(), Objects.requireNonNull(response)));
        case NOT_EXECUTED -> {
          onNotApplied();
          retry();
        }
        case TOO_LARGE -> onTooLarge();
        case UNDETERMINED -> onUndetermined();
      }
    }

    private void onTooLarge() {
      if (!source.shrink()) {
        throw rejected(call.deadline.lastError(), null);
      }
      onNotApplied();
      attempt();
    }

    private void onUndetermined() {
      if (rpc.isWrite() && !call.options.retriesWrites()) {
        throw new UndeterminedException(
            "the " + call.name + " may or may not have been applied: " + call.deadline.lastError(),
            null);
      }
      retry();
    }

    private RejectedException rejected(String reason, @Nullable Throwable cause) {
      onNotApplied();
      return new RejectedException(call.name + ": " + Remedies.appendTo(reason), cause);
    }

    private void onNotApplied() {
      if (rpc.isWrite()) {
        call.onWriteNotApplied();
      }
    }

    private void retry() {
      call.checkActive();
      if (backoff == null) {
        backoff = router.backoff();
      }
      router.metrics().onRetry(ClientMetrics.RetryLevel.REQUEST);
      then(cluster.timers().after(call.deadline.retryDelay(backoff.next())), fired -> attempt());
    }
  }
}
