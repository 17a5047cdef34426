package dev.cairn.client.internal.transport;

import dev.cairn.base.env.BriefLock;
import dev.cairn.base.env.Clock;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The circuit breaker of one store. Thread-safe.
///
/// A permit is valid only in the state that issued it. Otherwise the late result of an old request
/// would count as that of the probe.
final class StoreBreaker {
  /// The permit of a refused request.
  static final long REFUSED = -1;

  private final BriefLock lock = new BriefLock();
  private final Consumer<BreakerState> onTransition;
  private final Queue<BreakerState> transitions = new ConcurrentLinkedQueue<>();

  /// Null if disabled.
  private final @Nullable CircuitBreaker breaker;

  /// Counts state changes; a permit is its value.
  private final AtomicLong generation = new AtomicLong();

  /// Whether [#endOpenStateEarly] has been used since the breaker was last closed.
  private volatile boolean hasEndedEarly;

  /// Only failures in a row open the breaker, so only a success after a failure has to be recorded.
  private volatile boolean hasLastFailed;

  StoreBreaker(CircuitBreakerPolicy policy, Clock clock, Consumer<BreakerState> onTransition) {
    this.onTransition = onTransition;
    if (policy.openDuration().isZero()) {
      breaker = null;
      return;
    }
    int window = policy.toleratedFailures() + 1;
    var config =
        CircuitBreakerConfig.custom()
            .slidingWindow(window, window, SlidingWindowType.COUNT_BASED)
            .failureRateThreshold(100)
            .waitDurationInOpenState(policy.openDuration())
            .permittedNumberOfCallsInHalfOpenState(1)
            .clock(monotonic(clock))
            .build();
    breaker = CircuitBreaker.of("store", config);
    breaker
        .getEventPublisher()
        .onStateTransition(event -> {
          var state = convert(event.getStateTransition().getToState());
          generation.incrementAndGet();
          if (state == BreakerState.CLOSED) {
            hasEndedEarly = false;
          }
          transitions.add(state);
        });
  }

  /// Resilience4j would use the wall clock, and stay open for longer if that is set back.
  private static java.time.Clock monotonic(Clock clock) {
    InstantSource source = () -> Instant.EPOCH.plusNanos(clock.monotonicNanos());
    return source.withZone(ZoneOffset.UTC);
  }

  /// Returns a permit or [#REFUSED]. Pass a permit to exactly one of [#onSuccess], [#onFailure] and
  /// [#release].
  long tryAcquire() {
    long permit = generation.get();
    if (breaker == null || breaker.getState() == CircuitBreaker.State.CLOSED) {
      return permit;
    }
    return callLocked(() -> breaker.tryAcquirePermission() ? generation.get() : REFUSED);
  }

  /// Whether a request would be admitted now. This also ends the open state when its time is up.
  boolean admits() {
    if (breaker == null || breaker.getState() == CircuitBreaker.State.CLOSED) {
      return true;
    }
    return callLocked(() -> {
      boolean admitted = breaker.tryAcquirePermission();
      if (admitted) {
        breaker.releasePermission();
      }
      return admitted;
    });
  }

  boolean mayEndOpenStateEarly() {
    return breaker != null && !hasEndedEarly && breaker.getState() == CircuitBreaker.State.OPEN;
  }

  /// Admits the probe now. If that fails, the breaker waits for its full time until it has closed.
  void endOpenStateEarly() {
    runLocked(() -> {
      if (breaker != null && mayEndOpenStateEarly()) {
        hasEndedEarly = true;
        breaker.transitionToHalfOpenState();
      }
    });
  }

  BreakerState state() {
    var unused = admits();
    return breaker == null ? BreakerState.CLOSED : convert(breaker.getState());
  }

  void onSuccess(long permit) {
    if (!hasLastFailed) {
      return;
    }
    runLocked(() -> {
      if (breaker != null && permit == generation.get()) {
        hasLastFailed = false;
        breaker.onSuccess(0, TimeUnit.NANOSECONDS);
      }
    });
  }

  /// Returns whether the failure was counted.
  boolean onFailure(long permit) {
    return callLocked(() -> {
      if (breaker == null || permit != generation.get()) {
        return false;
      }
      hasLastFailed = true;
      breaker.onError(0, TimeUnit.NANOSECONDS, new IOException("the store did not respond"));
      return true;
    });
  }

  /// Returns the permit of a request whose result says nothing about the store.
  void release(long permit) {
    runLocked(() -> {
      if (breaker != null && permit == generation.get()) {
        breaker.releasePermission();
      }
    });
  }

  private <T> T callLocked(Supplier<T> section) {
    T result = lock.call(section);
    reportTransitions();
    return result;
  }

  private void runLocked(Runnable section) {
    lock.run(section);
    reportTransitions();
  }

  /// Outside the lock, because the application's logging may block.
  private void reportTransitions() {
    for (var state = transitions.poll(); state != null; state = transitions.poll()) {
      onTransition.accept(state);
    }
  }

  private static BreakerState convert(CircuitBreaker.State state) {
    return switch (state) {
      case OPEN, FORCED_OPEN -> BreakerState.OPEN;
      case HALF_OPEN -> BreakerState.HALF_OPEN;
      case CLOSED, DISABLED, METRICS_ONLY -> BreakerState.CLOSED;
    };
  }
}
