package dev.cairn.tools.bench;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A callback that runs once a second during a benchmark.
@FunctionalInterface
public interface ProgressTicker {
  /// Called after each second.
  ///
  /// @param since seconds since the run started
  /// @param passed seconds since the last call, about one
  void tick(double since, double passed);

  /// Calls `work` every second for `time`, and returns the elapsed seconds.
  static double runFor(Duration time, ProgressTicker work) throws InterruptedException {
    long startNanos = System.nanoTime();
    long end = startNanos + time.toNanos();
    long last = startNanos;
    while (last < end) {
      TimeUnit.NANOSECONDS.sleep(Math.min(TimeUnit.SECONDS.toNanos(1), end - last));
      long now = System.nanoTime();
      work.tick((now - startNanos) / 1e9, (now - last) / 1e9);
      last = now;
    }
    return (last - startNanos) / 1e9;
  }
}
