package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;

/// Checks a grow-only counter: a read is at least the sum of the additions acknowledged before it
/// began, and at most the sum of those invoked before it completed.
public final class CounterChecker {
  /// Operations invoked this long before an invalid read are reported with it.
  private static final long CONTEXT_NANOS = 100_000_000;

  private CounterChecker() {}

  /// An operation on the counter. Times are nanoseconds of one shared clock.
  public sealed interface CounterOperation {
    long invokedAt();

    /// Adds `by`, at least 0. The completion time is [Long#MAX_VALUE] if the outcome is unknown.
    record Add(long invokedAt, long completedAt, long by) implements CounterOperation {}

    record Read(long invokedAt, long completedAt, long value) implements CounterOperation {}
  }

  /// Returns an anomaly for the first read outside its bounds.
  public static Optional<Anomaly> findAnomaly(List<CounterOperation> operations) {
    var acknowledged = new RunningTotal(Long::sum);
    var invoked = new RunningTotal(Long::sum);
    var observed = new RunningTotal(Math::max);
    for (var operation : operations) {
      switch (operation) {
        case CounterOperation.Add add -> {
          acknowledged.put(add.completedAt(), add.by());
          invoked.put(add.invokedAt(), add.by());
        }
        case CounterOperation.Read read -> observed.put(read.completedAt(), read.value());
      }
    }
    acknowledged.accumulate();
    invoked.accumulate();
    observed.accumulate();
    for (var operation : operations) {
      if (operation instanceof CounterOperation.Read read) {
        long min =
            Math.max(acknowledged.before(read.invokedAt()), observed.before(read.invokedAt()));
        long max = invoked.upTo(read.completedAt());
        if (read.value() < min || read.value() > max) {
          return Optional.of(toAnomaly(operations, read, min, max));
        }
      }
    }
    return Optional.empty();
  }

  private static Anomaly toAnomaly(
      List<CounterOperation> operations, CounterOperation.Read read, long min, long max) {
    var lines = new ArrayList<String>();
    operations.stream()
        .filter(near ->
            near.invokedAt() > read.invokedAt() - CONTEXT_NANOS
                && near.invokedAt() < read.completedAt())
        .forEach(near -> lines.add(near.toString()));
    return new Anomaly(
        "a counter counts every addition once",
        "read %d, expected at least %d and at most %d".formatted(read.value(), min, max),
        lines);
  }

  /// A non-decreasing function of time.
  private static final class RunningTotal {
    private final LongBinaryOperator combiner;
    private final TreeMap<Long, Long> values = new TreeMap<>();

    RunningTotal(LongBinaryOperator combiner) {
      this.combiner = combiner;
    }

    void put(long time, long value) {
      values.merge(time, value, combiner::applyAsLong);
    }

    /// Replaces the value at each time with the running total up to that time.
    void accumulate() {
      long[] sum = {0};
      values.replaceAll((_, value) -> sum[0] = combiner.applyAsLong(sum[0], value));
    }

    long before(long time) {
      var entry = values.lowerEntry(time);
      return entry == null ? 0 : entry.getValue();
    }

    long upTo(long time) {
      var entry = values.floorEntry(time);
      return entry == null ? 0 : entry.getValue();
    }
  }
}
