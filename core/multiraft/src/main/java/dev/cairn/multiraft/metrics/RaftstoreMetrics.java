package dev.cairn.multiraft.metrics;

import dev.cairn.base.env.Clock;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The metrics of one store's Raft groups, under TiKV's names. Thread-safe.
///
/// The phases of a write are append, commit and apply:
///
/// ```
/// proposed --- append (including fdatasync), quorum acknowledgement ---> committed -> applied
/// ```
public final class RaftstoreMetrics {
  private static final double FIRST_BUCKET_SECONDS = 0.00005;
  private static final int BUCKETS = 20;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double FIRST_BUCKET_BYTES = 1 << 20;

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

  private final Histogram process =
      classic()
          .name("tikv_raftstore_raft_process_duration_secs")
          .help("Time of a poller's round: ready handles the waiting messages, tick the timers")
          .labelNames("type")
          .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
          .build();
  private final DistributionDataPoint readyRounds = process.labelValues("ready");
  private final DistributionDataPoint tickRounds = process.labelValues("tick");
  private final Histogram logLag =
      classic()
          .name("tikv_raftstore_log_lag")
          .help("Entries that the slowest replica lacks, at each log compaction check of a leader")
          .classicUpperBounds(2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 5120, 10240)
          .build();
  private final Histogram regionSize =
      classic()
          .name("tikv_raftstore_region_size")
          .help("Approximate size of a Region in bytes, at each split check")
          .classicExponentialUpperBounds(FIRST_BUCKET_BYTES, 2, BUCKETS)
          .build();
  private final Counter fullMailboxes =
      Counter.builder()
          .name("tikv_channel_full_total")
          .help("Messages refused because a Region's mailbox was full")
          .labelNames("type")
          .withoutExemplars()
          .build();
  private final CounterDataPoint fullRegionMailboxes = fullMailboxes.labelValues("normal");
  private final Counter peerValidations =
      Counter.builder()
          .name("tikv_pd_validate_peer_total")
          .help("Results of asking PD whether a peer without a leader is stale")
          .labelNames("type")
          .withoutExemplars()
          .build();

  /// Creates empty metrics.
  public RaftstoreMetrics(Clock clock) {
    this.clock = clock;
    this.createdNanos = clock.monotonicNanos();
  }

  /// Exemplar sampling takes locks and runs on the library's own threads.
  private static Histogram.Builder classic() {
    return Histogram.builder().withoutExemplars().classicOnly();
  }

  private static Histogram histogram(String phase, String help) {
    return classic()
        .name("tikv_raftstore_" + phase + "_log_duration_seconds")
        .help(help)
        .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
        .build();
  }

  /// Registers the metrics.
  public void register(PrometheusRegistry registry) {
    registry.register(append);
    registry.register(commit);
    registry.register(apply);
    registry.register(process);
    registry.register(logLag);
    registry.register(regionSize);
    registry.register(fullMailboxes);
    registry.register(peerValidations);
  }

  /// The samples of the append histogram.
  public List<HistogramDataPointSnapshot> appendDurations() {
    return append.collect().getDataPoints();
  }

  /// The number of appends in each bucket of that histogram.
  public List<Long> appendCounts() {
    return appendDurations().getFirst().getClassicBuckets().stream()
        .map(ClassicHistogramBucket::getCount)
        .toList();
  }

  /// Returns the start time to pass to a method that records a duration.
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

  /// Records the duration of a poller's round of messages.
  public void onReadyRound(long startNanos) {
    readyRounds.observe(secondsSince(startNanos));
  }

  /// Records the duration of a poller's round of ticks.
  public void onTickRound(long startNanos) {
    tickRounds.observe(secondsSince(startNanos));
  }

  /// Records how many of a leader's entries its slowest replica lacks.
  public void onLogLag(long entries) {
    logLag.observe((double) entries);
  }

  /// Records the result of a split check.
  public void onRegionMeasured(long bytes) {
    regionSize.observe((double) bytes);
  }

  /// Counts a message that a full mailbox has refused.
  public void onMailboxFull() {
    fullRegionMailboxes.inc();
  }

  /// Counts PD's answer about a peer. `result` is one of TiKV's label values.
  public void onPeerValidated(String result) {
    peerValidations.labelValues(result).inc();
  }

  private double secondsSince(long startNanos) {
    return (clock.monotonicNanos() - startNanos) / NANOS_PER_SECOND;
  }
}
