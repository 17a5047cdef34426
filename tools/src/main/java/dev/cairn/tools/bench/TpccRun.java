package dev.cairn.tools.bench;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.Backoff;
import dev.cairn.tools.bench.tpcc.Profile;
import dev.cairn.tools.bench.tpcc.Terminal;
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
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Map<Profile.Kind, Tally> tallies = new EnumMap<>(Profile.Kind.class);
  private final LongAdder completed = new LongAdder();
  private final LongAdder abandoned = new LongAdder();
  private final LongAdder withdrawn = new LongAdder();
  private final AtomicReference<@Nullable CairnException> loss = new AtomicReference<>();
  private volatile boolean over;
  private double seconds;

  public TpccRun() {
    for (var kind : Profile.Kind.values()) {
      tallies.put(kind, new Tally());
    }
  }

  /// Runs all terminals for `time`.
  ///
  /// @param show receives a progress line every second
  public void go(List<Terminal> terminals, Duration time, Consumer<String> show)
      throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      terminals.forEach(terminal -> threads.execute(() -> work(terminal)));
      try {
        seconds = EachSecond.pass(time, (since, passed) -> show.accept(tick(since, passed)));
      } finally {
        over = true;
      }
    }
  }

  void stop() {
    over = true;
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
    while (!over && loss.get() == null) {
      var profile = terminal.next();
      var tally = tally(profile.kind());
      var backoff = new Backoff(PAUSE_FIRST, PAUSE_MAX, SystemEnv.create().dice());
      long begun = System.nanoTime();
      while (!isDone(terminal, profile, begun)) {
        if (System.nanoTime() - begun > PATIENCE.toNanos()) {
          tally.failure("timed out");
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

  private boolean isDone(Terminal terminal, Profile profile, long begun) {
    var tally = tally(profile.kind());
    try {
      switch (terminal.attempt(profile)) {
        case DONE -> {
          tally.success(System.nanoTime() - begun);
          completed.increment();
        }
        case WITHDRAWN -> withdrawn.increment();
        case CONFLICT -> {
          tally.failure("conflict");
          return false;
        }
        // A retry could apply it twice.
        case UNKNOWN -> {
          tally.failure("outcome unknown, not retried");
          abandoned.increment();
        }
      }
      return true;
    } catch (CairnException failed) {
      if (failed.code() == ErrorCode.BUG) {
        loss.compareAndSet(null, failed);
        return true;
      }
      tally.failure(String.valueOf(failed.getMessage()));
      return false;
    }
  }

  private Tally tally(Profile.Kind kind) {
    return tallies.computeIfAbsent(kind, _ -> new Tally());
  }

  private String tick(double since, double passed) {
    long done = 0;
    long orders = 0;
    long p99 = 0;
    for (var kind : Profile.Kind.values()) {
      Histogram last = tally(kind).takeInterval();
      done += last.getTotalCount();
      if (kind == Profile.Kind.NEW_ORDER) {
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
        tallies.values().stream().mapToLong(Tally::failureCount).sum());
  }

  /// The error of a transaction that found committed data missing; null if none did.
  public @Nullable CairnException loss() {
    return loss.get();
  }

  /// Committed New-Order transactions per minute.
  public double tpmC() {
    return tally(Profile.Kind.NEW_ORDER).total().getTotalCount() * 60 / seconds;
  }

  public List<String> report() {
    long all = tallies.values().stream().mapToLong(one -> one.total().getTotalCount()).sum();
    var lines = new ArrayList<String>();
    lines.add("                  done  % of all   retries    p50 ms    p95 ms    p99 ms    max ms");
    tallies.forEach((kind, tally) -> {
      var took = tally.total();
      lines.add(
          String.format(
              Locale.ROOT,
              "%-12s %9d %9.1f %9d %9.1f %9.1f %9.1f %9.1f",
              kind.label(),
              took.getTotalCount(),
              100.0 * took.getTotalCount() / Math.max(1, all),
              tally.failureCount(),
              took.getValueAtPercentile(50) / 1e3,
              took.getValueAtPercentile(95) / 1e3,
              took.getValueAtPercentile(99) / 1e3,
              took.getMaxValue() / 1e3));
      tally.failures().forEach((why, count) -> lines.add("      " + count + " × " + why));
    });
    lines.add("New-Orders rolled back as the specification requires: " + withdrawn.sum());
    lines.add(String.format(Locale.ROOT, "tpmC %.0f", tpmC()));
    return lines;
  }
}
