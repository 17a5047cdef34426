package dev.cairn.tools.bench;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Closed-loop clients: each sends its next request when it has the last response. A failed
/// operation is counted and retried after a pause; its latency counts from the first attempt.
///
/// Clients have no threads: the callback of one operation sends the next.
public final class ClosedLoopDriver {
  private static final long RETRY_MILLIS = 20;

  private final BenchmarkTarget target;
  private final RawWorkloadSpec workload;
  private final LatencyRecorder puts;
  private final LatencyRecorder gets;
  private final byte[][] values;
  private volatile boolean stopping;

  public ClosedLoopDriver(
      BenchmarkTarget target,
      RawWorkloadSpec workload,
      LatencyRecorder puts,
      LatencyRecorder gets,
      long seed) {
    this.target = target;
    this.workload = workload;
    this.puts = puts;
    this.gets = gets;
    this.values = workload.values(new SplittableRandom(seed));
  }

  /// Writes every key once and waits until all are written. Throws [CairnException] if one is
  /// refused, or none succeeds for `stallTimeout`.
  public void load(int callers, Duration stallTimeout) throws InterruptedException {
    var next = new AtomicInteger();
    var running = new CountDownLatch(callers);
    for (int i = 0; i < callers; i++) {
      new Loader(i, next, running).step();
    }
    int before = next.get();
    while (!running.await(stallTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
      int now = next.get();
      if (now == before) {
        stop();
        throw loadFailure("no put succeeded for " + DurationText.of(stallTimeout));
      }
      before = now;
    }
    if (stopping) {
      throw loadFailure("a put failed");
    }
  }

  private CairnException loadFailure(String reason) {
    var causes = puts.failures().keySet();
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "cannot load the keys: %s: %s"
            .formatted(reason, causes.isEmpty() ? "no response" : String.join("; ", causes)));
  }

  /// Starts `callers` clients. The latch opens when all have finished after [#stop].
  public CountDownLatch start(int callers, long seed) {
    var running = new CountDownLatch(callers);
    for (int i = 0; i < callers; i++) {
      new Caller(i, new SplittableRandom(seed + 1 + i), running).step();
    }
    return running;
  }

  public void stop() {
    stopping = true;
  }

  private final class Loader {
    private final int id;
    private final AtomicInteger next;
    private final CountDownLatch running;

    Loader(int id, AtomicInteger next, CountDownLatch running) {
      this.id = id;
      this.next = next;
      this.running = running;
    }

    void step() {
      int number = next.getAndIncrement();
      if (number >= workload.keys()) {
        running.countDown();
      } else {
        put(number);
      }
    }

    private void put(int number) {
      if (stopping) {
        running.countDown();
        return;
      }
      target.put(
          id,
          workload.key(number),
          values[number % values.length],
          error -> {
            if (error == null) {
              step();
            } else {
              puts.failure(error);
              if (error.startsWith(RegionErrorHandler.REFUSED)) {
                stop();
              }
              target.schedule(RETRY_MILLIS, () -> put(number));
            }
          });
    }
  }

  private final class Caller implements BenchmarkTarget.Callback {
    private final int id;
    private final SplittableRandom random;
    private final CountDownLatch running;
    private byte[] key = new byte[0];
    private boolean get;
    private long startNanos;

    Caller(int id, SplittableRandom random, CountDownLatch running) {
      this.id = id;
      this.random = random;
      this.running = running;
    }

    void step() {
      key = workload.key(random.nextInt(workload.keys()));
      get = random.nextInt(100) < workload.getPercent();
      startNanos = System.nanoTime();
      send();
    }

    private void send() {
      if (stopping) {
        running.countDown();
      } else if (get) {
        target.get(id, key, this);
      } else {
        target.put(id, key, values[random.nextInt(values.length)], this);
      }
    }

    @Override
    public void onComplete(@Nullable String error) {
      var recorder = get ? gets : puts;
      if (error == null) {
        recorder.success(System.nanoTime() - startNanos);
        step();
      } else {
        recorder.failure(error);
        target.schedule(RETRY_MILLIS, this::send);
      }
    }
  }
}
