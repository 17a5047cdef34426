package dev.cairn.cli.terminal;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneOffsetTransitionRule.TimeDefinition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the POSIX form of `TZ`, such as `UTC+2` or `CET-1CEST,M3.5.0,M10.5.0/3`. The JVM takes the
/// first with the opposite sign, and ignores the rules of the second.
final class PosixZone {
  private static final String NAME = "(?:[A-Za-z]{3,}|<[^>]+>)";
  private static final String OFFSET = "([+-]?[0-9]{1,2}(?::[0-9]{1,2}){0,2})";
  private static final Pattern ZONE =
      Pattern.compile(NAME + OFFSET + "(" + NAME + OFFSET + "?(?:,(.*),(.*))?)?");
  private static final Pattern CHANGE =
      Pattern.compile("M([0-9]{1,2})\\.([1-5])\\.([0-6])(?:/" + OFFSET + ")?");
  private static final int HOUR_SECONDS = 3_600;
  private static final int LAST_WEEK = 5;

  private PosixZone() {}

  /// Null if `tz` is not in that form, or names a zone that the JVM knows. Throws
  /// [DateTimeException] if its daylight saving time has no rules of the form `Mm.w.d/time`.
  static @Nullable ZoneRules rules(String tz) {
    var parts = ZONE.matcher(tz);
    if (!parts.matches() || ZoneId.getAvailableZoneIds().contains(tz)) {
      return null;
    }
    var standard = ZoneOffset.ofTotalSeconds(-seconds(parts.group(1)));
    if (parts.group(2) == null) {
      return standard.getRules();
    }
    var summer =
        ZoneOffset.ofTotalSeconds(
            parts.group(3) == null
                ? standard.getTotalSeconds() + HOUR_SECONDS
                : -seconds(parts.group(3)));
    var begin = change(String.valueOf(parts.group(4)), standard, standard, summer);
    var end = change(String.valueOf(parts.group(5)), standard, summer, standard);
    var yearly =
        begin.getMonth().compareTo(end.getMonth()) < 0 ? List.of(begin, end) : List.of(end, begin);
    // Yearly rules apply only after the last listed transition.
    var first = yearly.getLast().createTransition(LocalDate.EPOCH.getYear() - 1);
    return ZoneRules.of(standard, first.getOffsetBefore(), List.of(), List.of(first), yearly);
  }

  private static ZoneOffsetTransitionRule change(
      String text, ZoneOffset standard, ZoneOffset before, ZoneOffset after) {
    var parts = CHANGE.matcher(text);
    if (!parts.matches()) {
      throw new DateTimeException("unsupported rule " + text);
    }
    int week = Integer.parseInt(parts.group(2));
    return ZoneOffsetTransitionRule.of(
        Month.of(Integer.parseInt(parts.group(1))),
        week == LAST_WEEK ? -1 : week * 7 - 6,
        DayOfWeek.SUNDAY.plus(Integer.parseInt(parts.group(3))),
        LocalTime.ofSecondOfDay(
            parts.group(4) == null ? 2 * HOUR_SECONDS : seconds(parts.group(4))),
        false,
        TimeDefinition.WALL,
        standard,
        before,
        after);
  }

  /// Of `[+-]h[:m[:s]]`.
  private static int seconds(String text) {
    int total = 0;
    int unit = HOUR_SECONDS;
    for (var field : text.split(":", -1)) {
      total += Math.abs(Integer.parseInt(field)) * unit;
      unit /= 60;
    }
    return text.startsWith("-") ? -total : total;
  }
}
