package dev.cairn.tools.bench;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.tools.bench.tpcc.Terminal;
import dev.cairn.tools.bench.tpcc.TpccTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Runs TPC-C terminals and records their results. A transaction is retried until it finishes; its
/// latency counts from the first attempt.
public final class TpccRun {
  private static final Duration PAUSE_FIRST = Duration.ofMillis(1);
  private static final Duration PAUSE_MAX = Duration.ofMillis(50);

  /// How long one transaction is retried; long enough for a failed store to return or be replaced.
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Map<TpccTransaction.Kind, LatencyRecorder> recorders =
      new EnumMap<>(TpccTransaction.Kind.class);
  private final LongAdder completed = new LongAdder();
  private final LongAdder abandoned = new LongAdder();
  private final LongAdder userRollbacks = new LongAdder();
  private final AtomicReference<@Nullable CairnException> dataLoss = new AtomicReference<>();
  private volatile boolean stopping;
  private double seconds;

  public TpccRun() {
    for (var kind : TpccTransaction.Kind.values()) {
      recorders.put(kind, new LatencyRecorder());
    }
  }

  /// Runs all terminals for `time`.
  ///
  /// @param show receives a progress line every second
  public void runFor(List<Terminal> terminals, Duration time, Consumer<String> show)
      throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      terminals.forEach(terminal -> threads.execute(() -> work(terminal)));
      try {
        seconds =
            ProgressTicker.runFor(
                time, (since, passed) -> show.accept(progressLine(since, passed)));
      } finally {
        stopping = true;
      }
    }
  }

  void stop() {
    stopping = true;
  }

  long completed() {
    return completed.sum();
  }

  /// Transactions that timed out or have an unknown outcome.
  long abandoned() {
    return abandoned.sum();
  }

  /// Runs one terminal until [#stop].
  void work(Terminal terminal) {
    while (!stopping && dataLoss.get() == null) {
      var profile = terminal.next();
      var recorder = recorder(profile.kind());
      var backoff = new Backoff(PAUSE_FIRST, PAUSE_MAX, SystemEnv.create().random());
      long startNanos = System.nanoTime();
      while (!attempt(terminal, profile, startNanos)) {
        if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
          recorder.failure("timed out");
          abandoned.increment();
          break;
        }
        pause(backoff.next());
      }
    }
  }

  private static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean attempt(Terminal terminal, TpccTransaction profile, long startNanos) {
    var recorder = recorder(profile.kind());
    try {
      switch (terminal.attempt(profile)) {
        case COMMITTED -> {
          recorder.success(System.nanoTime() - startNanos);
          completed.increment();
        }
        case USER_ROLLBACK -> userRollbacks.increment();
        case CONFLICT -> {
          recorder.failure("conflict");
          return false;
        }
        // A retry could apply it twice.
        case UNKNOWN -> {
          recorder.failure("outcome unknown, not retried");
          abandoned.increment();
        }
      }
      return true;
    } catch (CairnException failed) {
      if (failed.code() == ErrorCode.BUG) {
        dataLoss.compareAndSet(null, failed);
        return true;
      }
      recorder.failure(String.valueOf(failed.getMessage()));
      return false;
    }
  }

  private LatencyRecorder recorder(TpccTransaction.Kind kind) {
    return recorders.computeIfAbsent(kind, _ -> new LatencyRecorder());
  }

  private String progressLine(double since, double passed) {
    long done = 0;
    long orders = 0;
    long p99 = 0;
    for (var kind : TpccTransaction.Kind.values()) {
      Histogram last = recorder(kind).takeInterval();
      done += last.getTotalCount();
      if (kind == TpccTransaction.Kind.NEW_ORDER) {
        orders = last.getTotalCount();
        p99 = last.getValueAtPercentile(99);
      }
    }
    return String.format(
        Locale.ROOT,
        "%3.0f s %,8.0f transactions/s  New-Order %,6.0f/s p99 %6.1f ms  retries %d",
        since,
        done / passed,
        orders / passed,
        p99 / 1e3,
        recorders.values().stream().mapToLong(LatencyRecorder::failureCount).sum());
  }

  /// The error of a transaction that found committed data missing; null if none did.
  public @Nullable CairnException dataLoss() {
    return dataLoss.get();
  }

  /// Committed New-Order transactions per minute.
  public double tpmC() {
    return recorder(TpccTransaction.Kind.NEW_ORDER).total().getTotalCount() * 60 / seconds;
  }

  public List<String> report() {
    long all = recorders.values().stream().mapToLong(entry -> entry.total().getTotalCount()).sum();
    var lines = new ArrayList<String>();
    lines.add("                  done  % of all   retries    p50 ms    p95 ms    p99 ms    max ms");
    recorders.forEach((kind, recorder) -> {
      var took = recorder.total();
      lines.add(
          String.format(
              Locale.ROOT,
              "%-12s %9d %9.1f %9d %9.1f %9.1f %9.1f %9.1f",
              kind.label(),
              took.getTotalCount(),
              100.0 * took.getTotalCount() / Math.max(1, all),
              recorder.failureCount(),
              took.getValueAtPercentile(50) / 1e3,
              took.getValueAtPercentile(95) / 1e3,
              took.getValueAtPercentile(99) / 1e3,
              took.getMaxValue() / 1e3));
      recorder.failures().forEach((why, count) -> lines.add("      " + count + " × " + why));
    });
    lines.add("New-Orders rolled back as the specification requires: " + userRollbacks.sum());
    lines.add(String.format(Locale.ROOT, "tpmC %.0f", tpmC()));
    return lines;
  }
}
