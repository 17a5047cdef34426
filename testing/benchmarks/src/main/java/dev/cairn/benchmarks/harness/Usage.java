package dev.cairn.benchmarks.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The CPU time and memory of the servers, sampled while a command runs.
final class Usage {
  private final List<Sample> samples = new ArrayList<>();

  /// @param millis the wall clock time
  /// @param cpu of all servers together
  /// @param residentMib by server
  record Sample(long millis, Duration cpu, Map<String, Long> residentMib) {}

  void add(Sample sample) {
    samples.add(sample);
  }

  Sample nearest(long millis) {
    return samples.stream()
        .min(Comparator.comparingLong(sample -> Math.abs(sample.millis - millis)))
        .orElseThrow();
  }

  /// The mean number of cores that the servers used in a period.
  double cores(long startMillis, double seconds) {
    var first = nearest(startMillis);
    var last = nearest(startMillis + Math.round(seconds * 1000));
    return (double) last.cpu.minus(first.cpu).toMillis() / (last.millis - first.millis);
  }
}
