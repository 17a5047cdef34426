package dev.cairn.mvcc.concurrency;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// The highest timestamp that a request may raise max_ts to: PD's last known time, plus the time
/// elapsed since, plus a tolerance. One-phase and async commits follow max_ts, so they would be
/// invisible for as long as it is ahead of PD. Thread-safe.
public final class MaxTsLimit {
  /// PD's physical time advances in steps; within this much no request waits for PD.
  private static final long TOLERANCE_MILLIS = 100;

  /// Covers clock drift, and the jumps of a few seconds when PD's leader changes.
  private static final long TOLERANCE_WITHOUT_PD_MILLIS = 10_000;

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Sample(long timestamp, long receivedNanos) {}

  private final Clock clock;
  private final Supplier<? extends CompletionStage<Long>> tso;
  private final AtomicReference<Sample> latest;

  /// `tso` gets a new timestamp from PD at each call.
  public MaxTsLimit(Clock clock, Supplier<? extends CompletionStage<Long>> tso) {
    this.clock = clock;
    this.tso = tso;
    this.latest = new AtomicReference<>(new Sample(0, clock.monotonicNanos()));
  }

  /// Gets a new timestamp from PD and bases the limit on it.
  public CompletionStage<Long> refresh() {
    return tso.get()
        .thenApply(timestamp -> {
          var sample = new Sample(timestamp, clock.monotonicNanos());
          latest.updateAndGet(
              known -> Timestamps.isAfter(known.timestamp(), timestamp) ? known : sample);
          return timestamp;
        });
  }

  /// Succeeds if PD responds. It is not asked if it has done so within the last second.
  public CompletionStage<Long> probe() {
    long known = latest.get().timestamp();
    return known == 0 || isOlderThan(PROBE_INTERVAL)
        ? refresh()
        : CompletableFuture.completedFuture(known);
  }

  /// Whether PD has returned no timestamp for longer than `age`.
  public boolean isOlderThan(Duration age) {
    return clock.monotonicNanos() - latest.get().receivedNanos() > age.toNanos();
  }

  /// PD's last known time plus the time elapsed since, or 0 if PD has never answered.
  public long estimate() {
    var sample = latest.get();
    long elapsed = (clock.monotonicNanos() - sample.receivedNanos()) / NANOS_PER_MILLI;
    return sample.timestamp() == 0 ? 0 : sample.timestamp() + Timestamps.ofMillis(elapsed);
  }

  /// Whether `timestamp` is within the limit. PD's time can jump, so refuse only after a
  /// [#refresh].
  public boolean allows(long timestamp) {
    return isWithin(timestamp, TOLERANCE_MILLIS);
  }

  /// Whether `timestamp` is plausible although PD cannot be asked about it.
  public boolean allowsWithoutPd(long timestamp) {
    return isWithin(timestamp, TOLERANCE_WITHOUT_PD_MILLIS);
  }

  private boolean isWithin(long timestamp, long toleranceMillis) {
    var sample = latest.get();
    long elapsed = (clock.monotonicNanos() - sample.receivedNanos()) / NANOS_PER_MILLI;
    return !Timestamps.isConcrete(timestamp)
        || Timestamps.physicalMillis(timestamp)
            <= Timestamps.physicalMillis(sample.timestamp()) + elapsed + toleranceMillis;
  }
}
