package dev.cairn.multiraft.metrics;

import dev.cairn.base.env.Clock;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Latency histograms for the append, commit and apply phases of a write, under TiKV's metric
/// names. Thread-safe.
///
/// ```
/// proposed --- append (including fdatasync), quorum acknowledgement ---> committed -> applied
/// ```
public final class RaftstoreMetrics {
  private static final double FIRST_BUCKET_SECONDS = 0.00005;
  private static final int BUCKETS = 20;
  private static final double NANOS_PER_SECOND = 1e9;

  private final Clock clock;
  private final LongAdder committedNanos = new LongAdder();
  private final LongAdder commits = new LongAdder();
  private final LongAdder pendingProposals = new LongAdder();

  /// Sum of the proposal times of pending entries, in microseconds since the metrics were created.
  private final LongAdder proposedMicros = new LongAdder();

  private final long createdNanos;
  private final Histogram append =
      histogram("append", "Time to write a batch of entries to the Raft log, including fdatasync");
  private final Histogram commit =
      histogram("commit", "Time from proposing an entry until a quorum has it");
  private final Histogram apply =
      histogram("apply", "Time to write a batch of committed entries to the engine");

  /// Creates empty histograms.
  public RaftstoreMetrics(Clock clock) {
    this.clock = clock;
    this.createdNanos = clock.monotonicNanos();
  }

  private static Histogram histogram(String phase, String help) {
    return Histogram.builder()
        .name("tikv_raftstore_" + phase + "_log_duration_seconds")
        .help(help)
        // Exemplar sampling takes locks and runs on the library's own threads.
        .withoutExemplars()
        .classicOnly()
        .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
        .build();
  }

  /// Registers the histograms.
  public void register(PrometheusRegistry registry) {
    registry.register(append);
    registry.register(commit);
    registry.register(apply);
  }

  /// Returns the start time to pass to [#onAppended] or [#onApplied].
  public long startTimer() {
    return clock.monotonicNanos();
  }

  /// Records the duration of a log append.
  public void onAppended(long startNanos) {
    append.observe(secondsSince(startNanos));
  }

  /// Marks a proposal as pending. Returns the time to pass to [#onCommitted] or [#onAbandoned].
  public long onProposed() {
    long now = clock.monotonicNanos();
    pendingProposals.increment();
    proposedMicros.add(microsSinceCreation(now));
    return now;
  }

  /// Removes a pending proposal without recording a duration.
  public void onAbandoned(long startNanos) {
    pendingProposals.decrement();
    proposedMicros.add(-microsSinceCreation(startNanos));
  }

  private long microsSinceCreation(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMicros(nanoTime - createdNanos);
  }

  /// Records the commit duration of a pending proposal. Returns the current time.
  public long onCommitted(long startNanos) {
    onAbandoned(startNanos);
    long now = clock.monotonicNanos();
    commit.observe((now - startNanos) / NANOS_PER_SECOND);
    committedNanos.add(now - startNanos);
    commits.increment();
    return now;
  }

  /// Returns the mean commit duration since the previous call, or the mean age of pending proposals
  /// if that is larger, as when commits have stalled. Zero if there are no writes. It resets the
  /// mean, so it supports only one caller.
  public Duration takeMeanCommitDuration() {
    long count = commits.sumThenReset();
    long nanos = committedNanos.sumThenReset();
    var committed = Duration.ofNanos(count == 0 ? 0 : nanos / count);
    long waiting = pendingProposals.sum();
    long micros =
        waiting <= 0
            ? 0
            : microsSinceCreation(clock.monotonicNanos()) - proposedMicros.sum() / waiting;
    var pendingAge = Duration.of(Math.max(0, micros), ChronoUnit.MICROS);
    return committed.compareTo(pendingAge) > 0 ? committed : pendingAge;
  }

  /// Records the duration of applying a batch.
  public void onApplied(long startNanos) {
    apply.observe(secondsSince(startNanos));
  }

  private double secondsSince(long startNanos) {
    return (clock.monotonicNanos() - startNanos) / NANOS_PER_SECOND;
  }
}
