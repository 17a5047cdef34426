package dev.cairn.tools.bench;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// What is done each second while a run lasts.
@FunctionalInterface
public interface EachSecond {
  /// Called after each second.
  ///
  /// @param since the run began, in seconds
  /// @param passed since the last call, in seconds: about one
  void tick(double since, double passed);

  /// Lets `time` pass; how many seconds it really was.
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
