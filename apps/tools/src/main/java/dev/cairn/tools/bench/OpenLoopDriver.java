package dev.cairn.tools.bench;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Sends requests at a fixed rate, whether or not earlier ones have been answered. Latency counts
/// from the time at which a request was due, so a stall shows in every request that it delays.
///
/// Nothing is retried. Every request that was due ends as one success or one failure. Requests are
/// sent in steps, a millisecond apart, on the target's threads.
public final class OpenLoopDriver {
  /// The failure of a request that the driver skipped, because it was too far behind or had too
  /// many in flight.
  static final String NOT_SENT = "skipped by the load generator";

  /// The failure of a request without a response within the timeout.
  static final String TIMEOUT = "timeout";

  /// Bounds the driver's memory while the target does not respond.
  static final int IN_FLIGHT_MAX = 1 << 18;

  /// Lets the thread read responses between steps while the driver catches up.
  private static final int STEP_REQUESTS_MAX = 1024;

  /// Consecutive requests use one connection, so that they can share a message.
  private static final int REQUESTS_PER_CONNECTION = 64;

  /// The driver's own delay may use up a tenth of the timeout.
  private static final int LAG_SHARES = 10;

  private final BenchmarkTarget target;
  private final RawWorkloadSpec workload;
  private final LatencyRecorder puts;
  private final LatencyRecorder gets;
  private final Pace pace;
  private final LongSupplier nanoTime;
  private final SplittableRandom random;
  private final byte[][] values;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong sent = new AtomicLong();
  private long startNanos;
  private long next;
  private volatile Tally tally = new Tally();
  private volatile boolean stopping;

  /// @param perSecond the number of requests to send
  /// @param timeout a later response is a failure
  public record Pace(int perSecond, Duration timeout) {
    public Pace {
      if (perSecond < 1 || !timeout.isPositive()) {
        throw new IllegalArgumentException("--rate and --timeout must be at least 1");
      }
    }
  }

  /// The unanswered requests of one phase. Responses count only while their phase is the current
  /// one.
  private static final class Tally {
    final AtomicInteger puts = new AtomicInteger();
    final AtomicInteger gets = new AtomicInteger();
  }

  public OpenLoopDriver(
      BenchmarkTarget target,
      RawWorkloadSpec workload,
      LatencyRecorder puts,
      LatencyRecorder gets,
      Pace pace,
      LongSupplier nanoTime) {
    this.target = target;
    this.workload = workload;
    this.puts = puts;
    this.gets = gets;
    this.pace = pace;
    this.nanoTime = nanoTime;
    this.random = new SplittableRandom(nanoTime.getAsLong());
    this.values = workload.values(random);
  }

  public void start() {
    startNanos = nanoTime.getAsLong();
    target.schedule(0, this::step);
  }

  /// Stops counting the requests sent so far, as after a warm-up.
  public void reset() {
    tally = new Tally();
    sent.set(0);
  }

  /// The number of requests given to the target since [#reset].
  public long sent() {
    return sent.get();
  }

  /// Stops sending and waits, for at most the timeout, for the responses. The missing ones are
  /// failures.
  public void finish() throws InterruptedException {
    stopping = true;
    var last = tally;
    long deadline = System.nanoTime() + pace.timeout.toNanos();
    while (last.puts.get() + last.gets.get() > 0 && System.nanoTime() - deadline < 0) {
      Thread.sleep(1);
    }
    tally = new Tally();
    puts.failures(TIMEOUT, last.puts.get());
    gets.failures(TIMEOUT, last.gets.get());
  }

  private void step() {
    if (stopping) {
      return;
    }
    long now = nanoTime.getAsLong();
    long lagMax = pace.timeout.toNanos() / LAG_SHARES;
    int count = 0;
    for (; now - dueNanos() >= 0 && count < STEP_REQUESTS_MAX; next++) {
      boolean get = random.nextInt(100) < workload.getPercent();
      if (now - dueNanos() > lagMax || inFlight.get() >= IN_FLIGHT_MAX) {
        (get ? gets : puts).failure(NOT_SENT);
      } else {
        send(get);
        count++;
      }
    }
    sent.addAndGet(count);
    target.schedule(count < STEP_REQUESTS_MAX ? 1 : 0, this::step);
  }

  private long dueNanos() {
    return startNanos + (long) (next * 1e9 / pace.perSecond);
  }

  private void send(boolean get) {
    int caller = (int) (next / REQUESTS_PER_CONNECTION % Integer.MAX_VALUE);
    var key = workload.key(random.nextInt(workload.keys()));
    var request = new Request(get, dueNanos());
    inFlight.incrementAndGet();
    request.unanswered().incrementAndGet();
    if (get) {
      target.get(caller, key, request);
    } else {
      target.put(caller, key, values[random.nextInt(values.length)], request);
    }
  }

  private final class Request implements BenchmarkTarget.Callback {
    private final Tally phase = tally;
    private final boolean get;
    private final long dueNanos;

    Request(boolean get, long dueNanos) {
      this.get = get;
      this.dueNanos = dueNanos;
    }

    AtomicInteger unanswered() {
      return get ? phase.gets : phase.puts;
    }

    @Override
    public void onComplete(@Nullable String error) {
      inFlight.decrementAndGet();
      if (phase != tally) {
        return;
      }
      var recorder = get ? gets : puts;
      long nanos = nanoTime.getAsLong() - dueNanos;
      if (nanos > pace.timeout.toNanos()) {
        recorder.failure(TIMEOUT);
      } else if (error != null) {
        recorder.failure(error);
      } else {
        recorder.success(nanos);
      }
      unanswered().decrementAndGet();
    }
  }
}
