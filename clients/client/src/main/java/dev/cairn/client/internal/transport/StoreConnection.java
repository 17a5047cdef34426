package dev.cairn.client.internal.transport;

import com.google.common.base.Throwables;
import dev.cairn.base.env.Loop;
import dev.cairn.rpc.channel.StatusText;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection to one store and its requests in flight. Confined to one event loop, except for
/// [#send], [#checkRecovery], [#leaveDrainedConnection] and [#close].
///
/// Raw and transactional requests have separate streams. A store reports an undetermined commit by
/// ending the stream, which transactions can retry but raw writes cannot.
///
/// While the store is silent, new requests are held back, so that they can still go elsewhere.
final class StoreConnection implements BatchStream.Listener, SilenceDetector.Listener {
  private static final Logger log = LoggerFactory.getLogger(StoreConnection.class);
  private static final String CLOSED = "the connection is closed";
  private static final String SILENT = "it answers no request and no health check";

  /// Limits how often all requests are checked for timeouts.
  private static final long EXPIRY_INTERVAL_NANOS = 10_000_000;

  private static final Duration RECOVERY_CHECK_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RECOVERY_CHECK_PAUSE = Duration.ofMillis(100);

  private final KnownStore store;
  private final TransportContext context;
  private final Loop loop;
  private final StoreChannel channel;
  private final SilenceDetector detector;
  private final LeaderProber prober;
  private final SendPacing pacing = new SendPacing();
  private final Queue<PendingRequest<?, ?>> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isDrainScheduled = new AtomicBoolean();
  private final AtomicBoolean isCheckingRecovery = new AtomicBoolean();
  private final Map<Long, PendingRequest<?, ?>> pending = new HashMap<>();
  private final List<PendingRequest<?, ?>> held = new ArrayList<>();
  private final List<BatchStream> replacedStreams = new ArrayList<>();
  private volatile boolean closed;
  private long drainCount;
  private boolean isResolving;
  private @Nullable BatchStream rawStream;
  private @Nullable BatchStream txnStream;
  private Loop.@Nullable Timer expiryTimer;
  private boolean isFailoverScheduled;
  private long expiryNanos;
  private long lastId;
  private long lastResponseNanos;

  StoreConnection(KnownStore store, TransportContext context, LeaderProber prober) {
    var thread = context.eventLoops().one();
    this.store = store;
    this.context = context;
    this.loop = thread.loop(this::onBug);
    this.channel = new StoreChannel(context.channels().on(thread), context.clock());
    this.detector = new SilenceDetector(store, channel, loop, context, this);
    this.prober = prober;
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
    long idBefore = lastId;
    for (var request = closed ? null : inbox.poll(); request != null; request = inbox.poll()) {
      request.id = ++lastId;
      pending.put(request.id, request);
      held.add(request);
      scheduleExpiry(request.deadlineNanos);
    }
    long pause = pacing.pauseNanos((int) (lastId - idBefore), pending.size());
    if (pause > 0 && isDrainScheduled.compareAndSet(false, true)) {
      loop.schedule(Duration.ofNanos(pause), this::drain);
    }
    detector.watch();
    dispatch();
  }

  private void dispatch() {
    var address = store.address();
    if (held.isEmpty()) {
      return;
    }
    if (address == null) {
      resolveAddress();
      return;
    }
    prepareChannel(address);
    if (store.isSilent()) {
      return;
    }
    replaceStreamsIfDrained();
    for (var request : held) {
      if (request.envelope == null) {
        startUnary(request);
      } else if (request.isRaw()) {
        rawStream = addTo(rawStream, request);
      } else {
        txnStream = addTo(txnStream, request);
      }
    }
    held.clear();
    forEachStream(BatchStream::flush);
  }

  /// An idle stream would keep a connection with the old certificate open. Any thread.
  void leaveDrainedConnection() {
    loop.execute(this::replaceStreamsIfDrained);
  }

  /// After a change of certificates, new requests must not use the previous connection.
  private void replaceStreamsIfDrained() {
    long current = context.channels().drainCount();
    if (current != drainCount) {
      drainCount = current;
      replacedStreams.removeIf(BatchStream::hasEnded);
      forEachStream(replacedStreams::add);
      forEachStream(BatchStream::endWhenIdle);
      rawStream = null;
      txnStream = null;
    }
  }

  private void prepareChannel(String address) {
    if (channel.prepare(
        address, () -> pending.values().stream().anyMatch(request -> request.isSent))) {
      rawStream = null;
      txnStream = null;
      detector.reset();
    }
  }

  /// Ends the breaker's open state if the store passes a health check. Any thread.
  void checkRecovery() {
    if (store.breaker().mayEndOpenStateEarly() && isCheckingRecovery.compareAndSet(false, true)) {
      loop.execute(this::startRecoveryCheck);
    }
  }

  private void startRecoveryCheck() {
    var address = store.address();
    if (closed || address == null) {
      isCheckingRecovery.set(false);
      return;
    }
    prepareChannel(address);
    HealthCheck.start(
        channel.get(),
        RECOVERY_CHECK_TIMEOUT,
        result -> loop.execute(() -> onRecoveryCheck(result)));
  }

  private void onRecoveryCheck(HealthCheck.Result result) {
    if (result == HealthCheck.Result.SERVING) {
      detector.reset();
      store.breaker().endOpenStateEarly();
    }
    loop.schedule(RECOVERY_CHECK_PAUSE, () -> isCheckingRecovery.set(false));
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
    var requests = List.copyOf(held);
    held.clear();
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

  @Override
  public void onLateResponse() {
    onHeard();
  }

  private void onHeard() {
    lastResponseNanos = now();
    detector.reset();
  }

  /// Returns false if the request already has a result.
  private boolean onSuccess(PendingRequest<?, ?> request) {
    store.clearFailure();
    onHeard();
    if (pending.remove(request.id) == null) {
      return false;
    }
    store.breaker().onSuccess(request.permit);
    if (!(request.request instanceof PessimisticLockRequest)) {
      pacing.onResponse(lastResponseNanos - (request.deadlineNanos - request.timeoutNanos));
    }
    return true;
  }

  @Override
  public void onDrained() {
    store.recordShutdown();
  }

  @Override
  public void onEnd(Status status, List<PendingRequest<?, ?>> unanswered, boolean wasUsed) {
    var requests = unanswered.stream().filter(request -> pending.containsKey(request.id)).toList();
    if (requests.isEmpty()) {
      return;
    }
    boolean isOwn = isOwnFailure(status);
    var reason = (isOwn ? "this client has failed: " : "") + StatusText.of(status);
    store.recordFailure(reason);
    if (wasUsed || !isRejection(status, requests.get(0).envelope == null)) {
      // A store that is short of memory has responded. An open breaker would outlast a planned
      // restart.
      boolean isBusy = status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
      fail(requests, reason, !isOwn && !isBusy && !store.hasShutDown());
      return;
    }
    for (var request : requests) {
      pending.remove(request.id);
      store.breaker().release(request.permit);
      request.reject(store.describe() + " rejected the request", status);
    }
  }

  /// Whether this process has ended the RPC, as when it has no memory for a response.
  private static boolean isOwnFailure(Status status) {
    return Throwables.getCausalChain(status.asException()).stream()
        .anyMatch(Error.class::isInstance);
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

  @Override
  public boolean hasPendingRequests() {
    return !pending.isEmpty();
  }

  @Override
  public void onHeardAgain() {
    loop.execute(this::dispatch);
  }

  @Override
  public void onHealthCheck(HealthCheck.Result result) {
    if (result == HealthCheck.Result.SERVING) {
      lastResponseNanos = now();
    }
    if (result != HealthCheck.Result.TIMED_OUT) {
      // Another transport's connection to this store may have ended the silence.
      onHeardAgain();
    } else if (store.isSilent() && pending.isEmpty()) {
      // Requests avoid a silent store, so the check takes their place for the breaker.
      store.recordFailure(SILENT);
      var unused = store.breaker().onFailure(store.breaker().tryAcquire());
    }
  }

  @Override
  public void onSilent() {
    var silence = detector.silence();
    var waitingByRegion = new HashMap<Long, Context>();
    var abandoned = new HashSet<PendingRequest<?, ?>>();
    for (var request : pending.values()) {
      var route = MessageFields.context(request.request);
      if (prober
          .search()
          .shouldAbandon(route, request.isSent, request.silenceSinceSent(silence, now()))) {
        abandoned.add(request);
      } else {
        waitingByRegion.put(route.getRegionId(), route);
      }
    }
    if (!abandoned.isEmpty()) {
      forget(abandoned::contains);
      store.recordFailure(SILENT);
      // The breaker would outlast a short pause, after which the store still leads other Regions.
      fail(List.copyOf(abandoned), SILENT, false);
    }
    prober.probe(waitingByRegion.values(), () -> loop.execute(this::onLeaderFound));
    // The store may have moved to another address.
    dispatch();
  }

  /// Acts before the next step, and once for all leaders that were found together.
  private void onLeaderFound() {
    if (!isFailoverScheduled) {
      isFailoverScheduled = true;
      loop.execute(() -> {
        isFailoverScheduled = false;
        if (store.isSilent()) {
          onSilent();
        }
      });
    }
  }

  /// Ensures that these requests are not sent any more, and that their responses are ignored.
  private void forget(Predicate<PendingRequest<?, ?>> filter) {
    held.removeIf(filter);
    forEachStream(stream -> stream.removeIf(filter));
    replacedStreams.forEach(stream -> stream.removeIf(filter));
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
    forget(isExpired);
    pending.values().stream()
        .filter(isExpired)
        .toList()
        .forEach(request -> onTimeout(request, now));
    pending.values().stream()
        .mapToLong(request -> request.deadlineNanos - now)
        .min()
        .ifPresent(delay -> scheduleExpiry(now + delay));
  }

  /// A timeout is no failure of the store if the caller had little time left, if PD or a pause of
  /// this process is the cause, or if the store responds to other requests or to health checks.
  private void onTimeout(PendingRequest<?, ?> request, long now) {
    boolean hasAddress = store.address() != null;
    boolean isStoreFailure =
        hasAddress
            && request.timeoutNanos >= context.failureTimeoutMin().toNanos()
            && now - lastResponseNanos >= request.timeoutNanos / 2
            && !detector.wasPausedSince(now - request.timeoutNanos / 2);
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
    detector.close();
    forget(request -> true);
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
