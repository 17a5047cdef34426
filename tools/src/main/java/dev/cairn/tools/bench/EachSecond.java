package dev.cairn.tools.bench;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A callback that runs once a second during a benchmark.
@FunctionalInterface
public interface EachSecond {
  /// Called after each second.
  ///
  /// @param since seconds since the run started
  /// @param passed seconds since the last call, about one
  void tick(double since, double passed);

  /// Calls `work` every second for `time`, and returns the elapsed seconds.
  static double pass(Duration time, EachSecond work) throws InterruptedException {
    long begun = System.nanoTime();
    long end = begun + time.toNanos();
    long last = begun;
    while (last < end) {
      TimeUnit.NANOSECONDS.sleep(Math.min(TimeUnit.SECONDS.toNanos(1), end - last));
      long now = System.nanoTime();
      work.tick((now - begun) / 1e9, (now - last) / 1e9);
      last = now;
    }
    return (last - begun) / 1e9;
  }
}
