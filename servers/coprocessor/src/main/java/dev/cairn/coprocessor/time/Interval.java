package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/// The value of an `INTERVAL`.
///
/// @param problem what was wrong with its text, or null. A date moves by the interval all the same
///   if the statement tolerates the problem.
public record Interval(
    long years, long months, long days, long nanos, @Nullable SqlException problem) {
  /// The most years, months or days by which a date can move.
  private static final long STEP_MAX = 10_000 * 365;

  /// `count` units, which are not compound.
  static Interval of(long count, IntervalUnit unit) {
    return switch (unit) {
      case YEAR -> new Interval(count, 0, 0, 0, null);
      case QUARTER -> new Interval(0, count * 3, 0, 0, null);
      case MONTH -> new Interval(0, count, 0, 0, null);
      case WEEK -> new Interval(0, 0, count * 7, 0, null);
      case DAY -> new Interval(0, 0, count, 0, null);
      case HOUR -> ofClock(count, TimeValues.HOUR);
      case MINUTE -> ofClock(count, TimeValues.MINUTE);
      case SECOND -> ofClock(count, TimeValues.SECOND);
      case MICROSECOND -> ofClock(count, TimeValues.MICROSECOND);
      default -> throw new IllegalArgumentException(unit + " is a compound unit");
    };
  }

  private static Interval ofClock(long count, long unitNanos) {
    long perDay = TimeValues.DAY / unitNanos;
    return new Interval(0, 0, count / perDay, count % perDay * unitNanos, null);
  }

  public Interval negate() {
    return new Interval(-years, -months, -days, -nanos, problem);
  }

  /// Moves the fields of `time`, keeping its type; a day past the end of the month becomes its last
  /// day. Throws [SqlException] if `time` does not exist or the result is out of range.
  public DateTime addTo(DateTime time, EvalContext context) {
    if (problem != null) {
      TimeErrors.report(problem, context);
    }
    if (!time.exists()) {
      throw TimeErrors.noSuchTime(time);
    }
    if (exceeds(years, STEP_MAX) || exceeds(months, STEP_MAX) || exceeds(days, STEP_MAX)) {
      throw TimeErrors.overflow("datetime");
    }
    var moved = time.toLocal().plusNanos(nanos).plusMonths(years * 12 + months).plusDays(days);
    if (moved.getYear() < 0 || moved.getYear() > 9999) {
      throw TimeErrors.overflow("datetime");
    }
    var result = DateTime.of(moved.toInstant(ZoneOffset.UTC), ZoneOffset.UTC);
    if (result.year() == 0) {
      // MySQL has no dates in the year 0.
      result =
          DateTime.of(
              0, 0, 0, result.hour(), result.minute(), result.second(), result.microsecond());
    } else if (TimeZones.instantOrTransition(result, context.zone()) == null) {
      // The zone skipped this whole day, but the result stands.
      TimeErrors.report(TimeErrors.noSuchTime(result), context);
    }
    return result.as(time.type(), time.fsp());
  }

  /// The interval as a TIME value. Throws [SqlException] if it has a problem or is too long.
  public long toDuration(IntervalUnit unit) {
    if (!unit.isCompound()) {
      // TiDB's range check misses the least count, whose nanoseconds wrap around to zero. Only a
      // fraction of a second remains.
      var least = of(Long.MIN_VALUE, unit);
      if (years == least.years
          && months == least.months
          && days == least.days
          && nanos <= least.nanos) {
        if (problem != null) {
          throw problem;
        }
        return nanos - least.nanos;
      }
    }
    long limit =
        switch (unit) {
          case MICROSECOND -> TimeValues.MAX / 1000;
          case SECOND -> TimeValues.MAX + TimeValues.SECOND - 1;
          default -> TimeValues.MAX;
        };
    long total = days * TimeValues.DAY + nanos;
    boolean isTooLong =
        years != 0
            || months != 0
            || exceeds(days, TimeValues.HOURS_MAX / 24)
            || exceeds(total, limit);
    if (problem != null && (unit.isCompound() || !isTooLong)) {
      throw problem;
    }
    if (isTooLong) {
      throw TimeErrors.overflow("time");
    }
    return total;
  }

  private static boolean exceeds(long value, long limit) {
    return value > limit || value < -limit;
  }
}
