package dev.cairn.client.internal;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.routing.ClientMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Publishes the events of a client as the meters that docs/develop/client.md lists. Thread-safe.
public final class MicrometerMetrics implements ClientMetrics {
  private final MeterRegistry registry;
  private final Tags common;
  private final DistributionSummary batchSizes;
  private final Map<CallKey, Timer> calls = new ConcurrentHashMap<>();
  private final Map<Long, List<Meter>> gauges = new ConcurrentHashMap<>();

  private record CallKey(String operation, String outcome) {}

  /// Every meter gets the tag `client` with the value `clientName`.
  public MicrometerMetrics(MeterRegistry registry, String clientName) {
    this.registry = registry;
    this.common = Tags.of("client", clientName);
    this.batchSizes =
        DistributionSummary.builder("cairn.client.batch.size")
            .description("Requests in each BatchCommands message")
            .tags(common)
            .register(registry);
  }

  @Override
  public void onCall(String operation, long nanos, @Nullable Throwable failure) {
    var key = new CallKey(operation, outcome(failure));
    // Only a read of the map is certain to take no monitor; see BriefLock.
    var timer = calls.get(key);
    if (timer == null) {
      timer = calls.computeIfAbsent(key, this::callTimer);
    }
    timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer callTimer(CallKey key) {
    return Timer.builder("cairn.client.calls")
        .description("Calls of the client, including their retries")
        .tags(common.and("operation", key.operation).and("outcome", key.outcome))
        .register(registry);
  }

  private static String outcome(@Nullable Throwable failure) {
    if (failure == null) {
      return "success";
    } else if (failure instanceof UnavailableException) {
      return "unavailable";
    } else if (failure instanceof UndeterminedException) {
      return "undetermined";
    } else if (failure instanceof ConflictException) {
      return "conflict";
    } else if (failure instanceof DeadlockException) {
      return "deadlock";
    }
    return failure instanceof RejectedException ? "rejected" : "other";
  }

  @Override
  public void onRetry(RetryLevel level) {
    count("cairn.client.retries", "Retries", common.and("level", label(level)));
  }

  @Override
  public void onHedge() {
    count("cairn.client.hedged.reads", "Reads that were also sent to a second replica", common);
  }

  @Override
  public void onRequestFailure(String reason) {
    count(
        "cairn.client.request.failures",
        "Requests that a store did not serve",
        common.and("reason", reason));
  }

  @Override
  public void onBatch(int requests) {
    batchSizes.record(requests);
  }

  @Override
  public void onStoreAdded(long store, Supplier<BreakerState> state) {
    var meters = new ArrayList<Meter>();
    for (var candidate : BreakerState.values()) {
      meters.add(
          Gauge.builder("cairn.client.breaker.state", () -> state.get() == candidate ? 1 : 0)
              .description("1 for the current state of the circuit breaker of a store")
              .tags(tags(store).and("state", label(candidate)))
              .register(registry));
    }
    gauges.put(store, meters);
  }

  @Override
  public void onStoreRemoved(long store) {
    var meters = gauges.remove(store);
    if (meters != null) {
      meters.forEach(registry::remove);
    }
  }

  @Override
  public void onBreakerTransition(long store, BreakerState state) {
    count(
        "cairn.client.breaker.transitions",
        "Changes of a circuit breaker to a state",
        tags(store).and("state", label(state)));
  }

  @Override
  public void onBreakerRejection(long store) {
    count(
        "cairn.client.breaker.rejections", "Requests that a circuit breaker refused", tags(store));
  }

  private Tags tags(long store) {
    return common.and("store", Long.toString(store));
  }

  private void count(String name, String description, Tags tags) {
    Counter.builder(name).description(description).tags(tags).register(registry).increment();
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
