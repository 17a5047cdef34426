package dev.cairn.client.internal.transport;

import dev.cairn.base.env.BriefLock;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.StoreLookup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The address and health of one store. Thread-safe.

final class KnownStore {
  private static final Logger log = LoggerFactory.getLogger(KnownStore.class);
  private static final long REFRESH_INTERVAL_NANOS = 200_000_000;

  private static final long RETRY_AFTER_SHUTDOWN_NANOS = 1_000_000_000;

  /// A longer time was a pause of the store or of this process.
  private static final long ROUND_TRIP_NANOS_MAX = 400_000_000;

  private final long id;
  private final PdClient pd;
  private final Clock clock;
  private final ClientMetrics metrics;
  private final StoreBreaker breaker;
  private final Runnable onRemoved;
  private volatile @Nullable String address;
  private volatile boolean isRemoved;
  private volatile boolean isSilent;
  private volatile boolean hasShutDown;
  private volatile long roundTripNanos;
  private volatile long lastFailureNanos;
  private volatile String lastFailure = "";
  private final BriefLock lock = new BriefLock();
  private @Nullable CompletableFuture<String> lookup;
  private long lookupNanos;

  /// `onRemoved` runs when PD reports that the store is not in the cluster.
  KnownStore(
      long id,
      PdClient pd,
      Clock clock,
      CircuitBreakerPolicy policy,
      ClientMetrics metrics,
      Runnable onRemoved) {
    this.id = id;
    this.pd = pd;
    this.clock = clock;
    this.metrics = metrics;
    this.breaker = new StoreBreaker(policy, clock, this::onTransition);
    this.onRemoved = onRemoved;
  }

  private void onTransition(BreakerState state) {
    metrics.onBreakerTransition(id, state);
    if (state == BreakerState.OPEN) {
      log.warn("circuit breaker opened; no request is sent until a probe succeeds: {}", describe());
    } else if (state == BreakerState.CLOSED) {
      log.info("circuit breaker closed: {}", describe());
    }
  }

  boolean isRemoved() {
    return isRemoved;
  }

  /// See [SilenceDetector].
  boolean isSilent() {
    return isSilent;
  }

  void setSilent(boolean value) {
    isSilent = value;
  }

  /// See [dev.cairn.client.routing.StoreAvailability#roundTrip].
  Duration roundTrip() {
    return Duration.ofNanos(roundTripNanos);
  }

  void recordRoundTrip(long nanos) {
    lock.run(() -> {
      if (nanos <= ROUND_TRIP_NANOS_MAX && (roundTripNanos == 0 || nanos < roundTripNanos)) {
        roundTripNanos = nanos;
      }
    });
  }

  /// Whether the store has announced its shutdown, and has not responded since.
  boolean hasShutDown() {
    return hasShutDown;
  }

  void recordShutdown() {
    hasShutDown = true;
    recordFailure("the store is stopping");
  }

  /// See [dev.cairn.client.routing.StoreAvailability#isUnresponsive].
  boolean isUnresponsive() {
    return isSilent
        || (hasShutDown && clock.monotonicNanos() - lastFailureNanos < RETRY_AFTER_SHUTDOWN_NANOS);
  }

  StoreBreaker breaker() {
    return breaker;
  }

  /// The last address from PD, which stays in use while PD is down. Null if there is none.
  @Nullable String address() {
    return address;
  }

  /// Asks PD for the address, unless that has just been done.
  CompletableFuture<String> lookUp() {
    return lock.call(() -> {
      long now = clock.monotonicNanos();
      if (lookup == null || (lookup.isDone() && now - lookupNanos >= REFRESH_INTERVAL_NANOS)) {
        lookupNanos = now;
        lookup = pd.store(id).thenApply(this::onLookup);
      }
      return lookup;
    });
  }

  private String onLookup(StoreLookup result) {
    if (result instanceof StoreLookup.Found found) {
      var current = found.store().getAddress();
      // Fails the lookup for an address that no channel could use.
      var unused = HostPort.parseTarget(current, "the address of store " + id);
      address = current;
      return current;
    }
    address = null;
    isRemoved = true;
    onRemoved.run();
    var reason =
        result instanceof StoreLookup.Tombstone ? " was removed" : " is not registered with PD";
    throw new CairnException(ErrorCode.REQUEST_FAILED, "store " + id + reason);
  }

  /// Records a failure, which may mean that the store has moved.
  void recordFailure(String reason) {
    lastFailure = reason;
    lastFailureNanos = clock.monotonicNanos();
    var unused = lookUp();
  }

  void clearFailure() {
    if (!lastFailure.isEmpty()) {
      lastFailure = "";
      hasShutDown = false;
    }
  }

  String describe() {
    var at = address;
    var failure = lastFailure;
    return "store "
        + id
        + (at == null ? "" : " at " + at)
        + (failure.isEmpty() ? "" : " (" + failure + ")");
  }
}
