package dev.cairn.server.admission;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.server.pd.RequestCounts;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Chooses the rate of a store's snapshot transfers: as high as possible while the 99th percentile
/// of client requests stays within twice its value without transfers. Reads, writes and Raft log
/// appends are judged separately. The appends stand for the writes of other stores' leaders, which
/// wait for this store while a replica is missing.
///
/// [#update] runs on one thread, and [#bytesPerSecond] on any.
public final class SnapshotRate {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  static final long INITIAL = 100L << 20;

  /// Requests may be slow for another reason, and a repair must end even then.
  static final long LOWEST = 32L << 20;

  /// On few cores, both rates are lower, as they would leave too little CPU for requests.
  private static final long LOWEST_PER_CORE = 4L << 20;

  /// Below two, because the rate falls only after this has been exceeded.
  private static final double SLOWDOWN_MAX = 1.6;

  private static final double INCREASE = 1.15;

  /// Installing a snapshot and compacting its files go on after the transfer.
  private static final int QUIET_UPDATES = 15;

  private final LongSupplier limit;
  private final long lowest;
  private final long initial;
  private final AtomicBoolean wasUsed = new AtomicBoolean();
  private final Latency reads = new Latency();
  private final Latency writes = new Latency();
  private final Latency appends = new Latency();
  private final List<Latency> latencies = List.of(reads, writes, appends);
  private int updatesUntilQuiet;
  private volatile long rate;

  /// @param limit the configured limit; 0 for none, which also turns this off
  public SnapshotRate(LongSupplier limit, int cores) {
    this.lowest = Math.min(LOWEST, LOWEST_PER_CORE * Math.max(2, cores));
    this.initial = INITIAL * lowest / LOWEST;
    this.limit = limit;
    this.rate = initial;
  }

  /// The rate for a chunk that is about to be transferred; 0 for no limit.
  public long bytesPerSecond() {
    wasUsed.set(true);
    return Math.min(rate, limit.getAsLong());
  }

  /// Follows the requests until the loop is closed.
  ///
  /// @param appendCounts the log's appends so far, in latency buckets like those of the requests
  public void start(
      Loop loop, Supplier<RequestCounts> requests, Supplier<List<Long>> appendCounts) {
    Periodic.runLater(loop, INTERVAL, () -> update(requests.get(), appendCounts.get()));
  }

  void update(RequestCounts totals, List<Long> appendTotals) {
    reads.update(totals.reads());
    writes.update(totals.writes());
    appends.update(appendTotals);
    boolean isTransferring = wasUsed.getAndSet(false);
    updatesUntilQuiet = isTransferring ? QUIET_UPDATES : Math.max(0, updatesUntilQuiet - 1);
    long current = rate;
    if (updatesUntilQuiet == 0) {
      latencies.forEach(Latency::learn);
      rate = initial;
    } else if (latencies.stream().anyMatch(Latency::isSlow)) {
      rate = Math.max(lowest, current / 2);
    } else if (isTransferring) {
      long highest = latencies.stream().anyMatch(Latency::isUnknown) ? initial : limit.getAsLong();
      rate = Math.max(lowest, Math.min(highest, (long) (current * INCREASE)));
    }
  }

  /// The 99th percentile of one kind of request, in seconds; 0 stands for too few requests.
  private static final class Latency {
    private static final int REQUESTS_MIN = 20;
    private static final double QUANTILE = 0.99;
    private static final double LEARNING_WEIGHT = 0.05;

    /// A client notices no difference below its own round trip.
    private static final double NORMAL_SECONDS_MIN = 0.001;

    private List<Long> totals = Collections.nCopies(RequestTotals.BUCKETS, 0L);
    private double current;
    private double normal;

    void update(List<Long> newTotals) {
      long[] counts =
          IntStream.range(0, newTotals.size())
              .mapToLong(i -> newTotals.get(i) - totals.get(i))
              .toArray();
      totals = newTotals;
      long count = Arrays.stream(counts).sum();
      current = count < REQUESTS_MIN ? 0 : secondsAt(counts, QUANTILE * count);
    }

    /// Interpolates within the bucket of the request with that rank.
    private static double secondsAt(long[] counts, double rank) {
      int bucket = 0;
      double left = rank;
      for (; left > counts[bucket]; bucket++) {
        left -= (double) counts[bucket];
      }
      return RequestTotals.FIRST_BUCKET_SECONDS * Math.pow(2, bucket - 1 + left / counts[bucket]);
    }

    /// The mean is geometric, so that one stall changes it little.
    void learn() {
      if (current > 0) {
        normal = normal == 0 ? current : normal * Math.pow(current / normal, LEARNING_WEIGHT);
      }
    }

    boolean isUnknown() {
      return current > 0 && normal == 0;
    }

    boolean isSlow() {
      return normal > 0 && current > SLOWDOWN_MAX * Math.max(NORMAL_SECONDS_MIN, normal);
    }
  }
}
