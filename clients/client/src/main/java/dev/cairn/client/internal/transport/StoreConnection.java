package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Loop;
import dev.cairn.net.channel.StatusText;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kvproto.tikvpb.BatchCommandsResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection to one store and its requests in flight. Confined to one event loop, except for
/// [#send] and [#close].
///
/// Raw and transactional requests have separate streams. A store reports an undetermined commit by
/// ending the stream, which transactions can retry but raw writes cannot.
final class StoreConnection implements BatchStream.Listener {
  private static final Logger log = LoggerFactory.getLogger(StoreConnection.class);
  private static final String CLOSED = "the connection is closed";

  /// Limits how often all requests are checked for timeouts.
  private static final long EXPIRY_INTERVAL_NANOS = 10_000_000;

  /// How often a silent store gets a health check within the shortest timeout that is a failure.
  private static final int HEALTH_CHECKS = 4;

  private final KnownStore store;
  private final TransportContext context;
  private final Loop loop;
  private final StoreChannel channel;
  private final Queue<PendingRequest<?, ?>> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isDrainScheduled = new AtomicBoolean();
  private final Map<Long, PendingRequest<?, ?>> pending = new HashMap<>();
  private final List<PendingRequest<?, ?>> awaitingAddress = new ArrayList<>();
  private volatile boolean closed;
  private boolean isResolving;
  private @Nullable BatchStream rawStream;
  private @Nullable BatchStream txnStream;
  private Loop.@Nullable Timer expiryTimer;
  private boolean isHealthCheckScheduled;
  private long expiryNanos;
  private long lastId;
  private long lastResponseNanos;

  StoreConnection(KnownStore store, TransportContext context) {
    var thread = context.eventLoops().one();
    this.store = store;
    this.context = context;
    this.loop = thread.loop(this::onBug);
    this.channel = new StoreChannel(context.channels().on(thread), context.clock());
    this.lastResponseNanos = now() - context.failureTimeoutMin().toNanos();
  }

  KnownStore store() {
    return store;
  }

  boolean isClosed() {
    return closed;
  }

  private long now() {
    return context.clock().monotonicNanos();
  }

  /// Takes over a request and its permit. Any thread.
  void send(PendingRequest<?, ?> request) {
    inbox.add(request);
    if (closed) {
      failInbox();
    } else if (!isDrainScheduled.get() && isDrainScheduled.compareAndSet(false, true)) {
      loop.execute(this::drain);
    }
  }

  /// Sends all requests that have arrived since the last call, in as few messages as possible.
  private void drain() {
    isDrainScheduled.set(false);
    for (var request = closed ? null : inbox.poll(); request != null; request = inbox.poll()) {
      request.id = ++lastId;
      pending.put(request.id, request);
      awaitingAddress.add(request);
      scheduleExpiry(request.deadlineNanos);
    }
    scheduleHealthCheck();
    dispatch();
  }

  private void dispatch() {
    var address = store.address();
    if (awaitingAddress.isEmpty()) {
      return;
    }
    if (address == null) {
      resolveAddress();
      return;
    }
    if (channel.prepare(address)) {
      rawStream = null;
      txnStream = null;
    }
    for (var request : awaitingAddress) {
      if (request.envelope == null) {
        startUnary(request);
      } else if (request.isRaw()) {
        rawStream = addTo(rawStream, request);
      } else {
        txnStream = addTo(txnStream, request);
      }
    }
    awaitingAddress.clear();
    forEachStream(BatchStream::flush);
  }

  private BatchStream addTo(@Nullable BatchStream current, PendingRequest<?, ?> request) {
    var stream =
        current == null || current.hasEnded()
            ? BatchStream.open(channel.get(), loop, context.metrics(), this)
            : current;
    stream.add(request);
    return stream;
  }

  private void forEachStream(Consumer<BatchStream> action) {
    if (rawStream != null) {
      action.accept(rawStream);
    }
    if (txnStream != null) {
      action.accept(txnStream);
    }
  }

  private void resolveAddress() {
    if (!isResolving) {
      isResolving = true;
      var unused =
          store
              .lookUp()
              .whenComplete((address, failure) -> loop.execute(() -> onResolved(failure)));
    }
  }

  private void onResolved(@Nullable Throwable failure) {
    isResolving = false;
    if (failure == null) {
      dispatch();
      return;
    }
    var reason = String.valueOf(Futures.unwrap(failure).getMessage());
    var requests = List.copyOf(awaitingAddress);
    awaitingAddress.clear();
    store.recordFailure(reason);
    fail(requests, reason, false);
  }

  private <Q, R> void startUnary(PendingRequest<Q, R> request) {
    var call =
        new UnaryCall<Q, R>(
            channel.get(),
            request,
            loop,
            (status, response) -> {
              if (response == null) {
                onEnd(status, List.of(request), false);
              } else if (onSuccess(request)) {
                request.result.complete(SendOutcome.of(response));
              }
            });
    request.call = call;
    call.start();
  }

  @Override
  public void onResponse(PendingRequest<?, ?> request, BatchCommandsResponse.Response response) {
    if (onSuccess(request)) {
      request.complete(response);
    }
  }

  /// Returns false if the request already has a result.
  private boolean onSuccess(PendingRequest<?, ?> request) {
    lastResponseNanos = now();
    store.clearFailure();
    if (pending.remove(request.id) == null) {
      return false;
    }
    store.breaker().onSuccess(request.permit);
    return true;
  }

  @Override
  public void onEnd(Status status, List<PendingRequest<?, ?>> unanswered, boolean wasUsed) {
    var requests = unanswered.stream().filter(request -> pending.containsKey(request.id)).toList();
    if (requests.isEmpty()) {
      return;
    }
    var reason = StatusText.of(status);
    store.recordFailure(reason);
    if (wasUsed || !isRejection(status, requests.get(0).envelope == null)) {
      fail(requests, reason, true);
      return;
    }
    for (var request : requests) {
      pending.remove(request.id);
      store.breaker().release(request.permit);
      request.reject(store.describe() + " rejected the request", status);
    }
  }

  /// Whether the store ended the RPC before executing anything, for a reason that stays.
  private static boolean isRejection(Status status, boolean isUnary) {
    return switch (status.getCode()) {
      case INVALID_ARGUMENT, UNIMPLEMENTED, PERMISSION_DENIED, UNAUTHENTICATED -> true;
      case RESOURCE_EXHAUSTED ->
          isUnary && String.valueOf(status.getDescription()).contains("exceeds maximum size");
      default -> false;
    };
  }

  /// Fails requests for one cause, which counts as at most one failure of the store.
  private void fail(List<PendingRequest<?, ?>> requests, String reason, boolean isStoreFailure) {
    boolean counts = isStoreFailure;
    for (var request : requests) {
      pending.remove(request.id);
      if (request.call != null) {
        request.call.cancel();
      }
      if (counts && store.breaker().onFailure(request.permit)) {
        counts = false;
      } else {
        store.breaker().release(request.permit);
      }
      request.fail(reason);
    }
  }

  /// Tells a stuck Region from a hung store when all requests in flight are for that Region.
  private void scheduleHealthCheck() {
    if (isHealthCheckScheduled || pending.isEmpty() || !store.breaker().isEnabled()) {
      return;
    }
    isHealthCheckScheduled = true;
    long interval =
        Math.max(EXPIRY_INTERVAL_NANOS, context.failureTimeoutMin().toNanos() / HEALTH_CHECKS);
    loop.schedule(
        Duration.ofNanos(interval),
        () -> {
          isHealthCheckScheduled = false;
          if (!pending.isEmpty() && channel.isOpen() && now() - lastResponseNanos >= interval / 2) {
            HealthCheck.start(
                channel.get(),
                context.failureTimeoutMin(),
                () -> loop.execute(() -> lastResponseNanos = now()));
          }
          scheduleHealthCheck();
        });
  }

  private void scheduleExpiry(long deadlineNanos) {
    if (expiryTimer != null) {
      if (deadlineNanos - expiryNanos > -EXPIRY_INTERVAL_NANOS) {
        return;
      }
      expiryTimer.cancel();
    }
    expiryNanos = deadlineNanos;
    long delay = Math.max(EXPIRY_INTERVAL_NANOS, deadlineNanos - now());
    expiryTimer = loop.schedule(Duration.ofNanos(delay), this::expire);
  }

  private void expire() {
    expiryTimer = null;
    long now = now();
    Predicate<PendingRequest<?, ?>> isExpired = request -> request.deadlineNanos - now <= 0;
    awaitingAddress.removeIf(isExpired);
    forEachStream(stream -> stream.removeIf(isExpired));
    pending.values().stream()
        .filter(isExpired)
        .toList()
        .forEach(request -> onTimeout(request, now));
    pending.values().stream()
        .mapToLong(request -> request.deadlineNanos - now)
        .min()
        .ifPresent(delay -> scheduleExpiry(now + delay));
  }

  /// A timeout is no failure of the store if the caller had little time left, if PD is the cause,
  /// or if the store responds to other requests or to health checks.
  private void onTimeout(PendingRequest<?, ?> request, long now) {
    boolean hasAddress = store.address() != null;
    boolean isStoreFailure =
        hasAddress
            && request.timeoutNanos >= context.failureTimeoutMin().toNanos()
            && now - lastResponseNanos >= request.timeoutNanos / 2;
    var reason = hasAddress ? "a request timed out" : "PD did not return its address in time";
    store.recordFailure(reason);
    fail(List.of(request), reason, isStoreFailure);
  }

  private void onBug(Throwable thrown) {
    log.error(
        "the connection to {} stopped because of a bug and will be replaced",
        store.describe(),
        thrown);
    closed = true;
    shutDown();
  }

  /// Fails all requests and closes the channel. Any thread; does not wait.
  void close() {
    closed = true;
    loop.execute(this::shutDown);
  }

  /// Waits until [#close] has taken effect.
  void awaitClosed() {
    loop.close();
  }

  private void shutDown() {
    if (expiryTimer != null) {
      expiryTimer.cancel();
    }
    awaitingAddress.clear();
    forEachStream(stream -> stream.removeIf(request -> true));
    fail(List.copyOf(pending.values()), CLOSED, false);
    failInbox();
    channel.close();
  }

  private void failInbox() {
    for (var request = inbox.poll(); request != null; request = inbox.poll()) {
      store.breaker().release(request.permit);
      request.fail(CLOSED);
    }
  }
}
