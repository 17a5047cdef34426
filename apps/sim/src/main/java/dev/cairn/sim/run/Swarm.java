package dev.cairn.sim.run;

import dev.cairn.base.env.Env;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs consecutive seeds on several threads until one fails or a limit is reached.
///
/// Thread-safe. An instance runs once.
public final class Swarm {
  private final Env env;
  private final SimulationSettings settings;
  private final Limit limit;
  private final Consumer<SimulationResult> onResult;
  private final AtomicLong next;
  private final long startNanos;
  private final Map<Long, SimulationResult> failed = new ConcurrentSkipListMap<>();
  private final AtomicReference<@Nullable Throwable> internalError = new AtomicReference<>();
  private final AtomicLong runs = new AtomicLong();
  private final AtomicLong virtualNanos = new AtomicLong();

  /// When to stop.
  ///
  /// @param seeds the maximum number of seeds
  /// @param nanos the real time after which no further seed starts
  public record Limit(long seeds, long nanos) {}

  /// The result of a swarm.
  ///
  /// @param virtualNanos the virtual time of all runs together
  /// @param failed the failed run with the lowest seed
  public record SwarmResult(
      long runs, long virtualNanos, long realNanos, Optional<SimulationResult> failed) {}

  /// @param settings the first seed, and the settings that all runs share
  /// @param onResult receives the result of each run, on any thread
  public Swarm(
      Env env, SimulationSettings settings, Limit limit, Consumer<SimulationResult> onResult) {
    this.env = env;
    this.settings = settings;
    this.limit = limit;
    this.onResult = onResult;
    this.next = new AtomicLong(settings.seed());
    this.startNanos = env.clock().monotonicNanos();
  }

  /// Runs on that many threads and returns when all have finished.
  public SwarmResult run(int threads) {
    try (var pool = env.loops().pool("swarm", threads, threads, this::onInternalError)) {
      for (int i = 0; i < threads; i++) {
        pool.tryExecute(this::runSeeds);
      }
    }
    var thrown = internalError.get();
    if (thrown != null) {
      throw new IllegalStateException("internal error in the simulator", thrown);
    }
    return new SwarmResult(
        runs.get(), virtualNanos.get(), elapsed(), failed.values().stream().findFirst());
  }

  private void onInternalError(Throwable thrown) {
    internalError.compareAndSet(null, thrown);
  }

  private long elapsed() {
    return env.clock().monotonicNanos() - startNanos;
  }

  private void runSeeds() {
    while (failed.isEmpty() && internalError.get() == null && elapsed() < limit.nanos()) {
      long seed = next.getAndIncrement();
      if (seed - settings.seed() >= limit.seeds()) {
        return;
      }
      var result = Simulation.run(settings.with(seed), null);
      runs.incrementAndGet();
      virtualNanos.addAndGet(result.stats().virtualNanos());
      if (result.violation().isPresent()) {
        failed.put(seed, result);
      }
      onResult.accept(result);
    }
  }
}
