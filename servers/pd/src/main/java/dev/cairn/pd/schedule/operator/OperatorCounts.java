package dev.cairn.pd.schedule.operator;

import java.util.LinkedHashMap;
import java.util.Map;

/// Counts operator starts and outcomes by description. Not thread-safe.
public final class OperatorCounts {
  private final Map<Event, Long> counts = new LinkedHashMap<>();

  OperatorCounts() {}

  /// The key of one counter.
  ///
  /// @param operator the description, such as `balance-leader`
  /// @param event upstream's event name: create, finish, timeout, cancel or replace
  public record Event(String operator, String event) {}

  void recordStart(Operator operator) {
    count(operator, "create");
  }

  void recordEnd(Operator operator, OperatorStatus.State state) {
    count(
        operator,
        switch (state) {
          case RUNNING -> throw new IllegalArgumentException("operator is still running");
          case SUCCESS -> "finish";
          case TIMEOUT -> "timeout";
          case CANCEL -> "cancel";
          case REPLACE -> "replace";
        });
  }

  private void count(Operator operator, String event) {
    counts.merge(new Event(operator.description(), event), 1L, Long::sum);
  }

  Map<Event, Long> all() {
    return Map.copyOf(counts);
  }
}
