package dev.cairn.tools.bench;

import java.util.List;

/// The time that a benchmark measured, without the warm-up.
///
/// @param startMillis the wall clock time of its start, to match it with logs and metrics
/// @param eachSecond the successful operations in each second
public record MeasuredPeriod(long startMillis, double seconds, List<Long> eachSecond) {
  public MeasuredPeriod {
    eachSecond = List.copyOf(eachSecond);
  }
}
