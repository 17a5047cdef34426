package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;

/// Checks a grow-only counter: a read is at least the sum of the additions acknowledged before it
/// began, and at most the sum of those invoked before it completed.
public final class CounterCheck {
  /// Operations invoked this long before an invalid read are reported with it.
  private static final long NEAR_NANOS = 100_000_000;

  private CounterCheck() {}

  /// An operation on the counter. Times are nanoseconds of one shared clock.
  public sealed interface Act {
    long asked();

    /// Adds `by`, at least 0. The completion time is [Long#MAX_VALUE] if the outcome is unknown.
    record Add(long asked, long answered, long by) implements Act {}

    record Look(long asked, long answered, long value) implements Act {}
  }

  /// Returns an anomaly for the first read outside its bounds.
  public static Optional<Complaint> complain(List<Act> acts) {
    var counted = new Growing(Long::sum);
    var begun = new Growing(Long::sum);
    var seen = new Growing(Math::max);
    for (var act : acts) {
      switch (act) {
        case Act.Add add -> {
          counted.put(add.answered(), add.by());
          begun.put(add.asked(), add.by());
        }
        case Act.Look look -> seen.put(look.answered(), look.value());
      }
    }
    counted.accumulate();
    begun.accumulate();
    seen.accumulate();
    for (var act : acts) {
      if (act instanceof Act.Look look) {
        long least = Math.max(counted.before(look.asked()), seen.before(look.asked()));
        long most = begun.upTo(look.answered());
        if (look.value() < least || look.value() > most) {
          return Optional.of(complaint(acts, look, least, most));
        }
      }
    }
    return Optional.empty();
  }

  private static Complaint complaint(List<Act> acts, Act.Look look, long least, long most) {
    var lines = new ArrayList<String>();
    acts.stream()
        .filter(near -> near.asked() > look.asked() - NEAR_NANOS && near.asked() < look.answered())
        .forEach(near -> lines.add(near.toString()));
    return new Complaint(
        "a counter counts every addition once",
        "read %d, expected at least %d and at most %d".formatted(look.value(), least, most),
        lines);
  }

  /// A non-decreasing function of time.
  private static final class Growing {
    private final LongBinaryOperator adding;
    private final TreeMap<Long, Long> values = new TreeMap<>();

    Growing(LongBinaryOperator adding) {
      this.adding = adding;
    }

    void put(long time, long value) {
      values.merge(time, value, adding::applyAsLong);
    }

    /// Replaces the value at each time with the running total up to that time.
    void accumulate() {
      long[] sum = {0};
      values.replaceAll((_, value) -> sum[0] = adding.applyAsLong(sum[0], value));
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
