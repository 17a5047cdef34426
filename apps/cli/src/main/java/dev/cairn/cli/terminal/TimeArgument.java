package dev.cairn.cli.terminal;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.base.tso.UnixTimes;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A point in time from the command line.
///
/// @param tso the timestamp; for a date and time, the first one of its millisecond
/// @param zone the zone in which it was read, and in which it is shown
public record TimeArgument(long tso, ZoneId zone) {
  /// The accepted forms, for help texts and errors.
  public static final String FORMS =
      "RFC 3339 (2026-03-01T14:30:00Z), a date and time in the local zone ('2026-03-01 14:30:00'), a time before now (-10m), or a TSO";

  private static final long MILLIS_MAX = Timestamps.physicalMillis(Long.MAX_VALUE);
  private static final Pattern TSO = Pattern.compile("[0-9]+");
  private static final Pattern DATE_TIME =
      Pattern.compile("\\[?([0-9]{4}[-/][0-9]{2}[-/][0-9]{2})[T ]([0-9:.]+) ?(Z|[+-][0-9:]+)?]?");
  private static final DateTimeFormatter SHOWN =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);

  /// Parses one of the [#FORMS]. A relative time counts from this machine's clock.
  public static TimeArgument parse(String text, ZoneId zone) {
    return parse(text, zone, TimeArgument::localTs);
  }

  /// This machine's time as a timestamp, for commands that have no cluster.
  public static long localTs() {
    return Timestamps.ofMillis(System.currentTimeMillis());
  }

  /// Whether the meaning of `text` depends on the current time.
  public static boolean isRelative(String text) {
    return text.strip().startsWith("-");
  }

  /// Parses one of the [#FORMS]. `zone` applies unless the text has an offset.
  ///
  /// @param nowTs asked only for a relative time
  public static TimeArgument parse(String text, ZoneId zone, LongSupplier nowTs) {
    if (isRelative(text)) {
      long age = age(text).toMillis();
      return ofMillis(text, Timestamps.physicalMillis(nowTs.getAsLong()) - age, zone);
    }
    var normalized = text.strip().toUpperCase(Locale.ROOT);
    try {
      if (TSO.matcher(normalized).matches()) {
        long tso = Long.parseLong(normalized);
        if (UnixTimes.resembles(tso)) {
          throw invalid(text, "it looks like a Unix time; use " + FORMS, null);
        }
        return new TimeArgument(tso, zone);
      }
      var parts = DATE_TIME.matcher(normalized);
      if (!parts.matches()) {
        throw invalid(text, "use " + FORMS, null);
      }
      var local = LocalDateTime.parse(parts.group(1).replace('/', '-') + "T" + parts.group(2));
      return parts.group(3) == null
          ? ofLocal(
              text, local, zone, zone.equals(ZoneId.systemDefault()) ? System.getenv("TZ") : null)
          : ofLocal(text, local, ZoneOffset.of(parts.group(3)), null);
    } catch (DateTimeException | NumberFormatException e) {
      throw invalid(text, "a field is malformed or out of range; use " + FORMS, e);
    }
  }

  /// @param tz the value of `TZ`, if `zone` is what the JVM has made of it
  static TimeArgument ofLocal(String text, LocalDateTime local, ZoneId zone, @Nullable String tz) {
    ZoneRules posix;
    try {
      posix = tz == null ? null : PosixZone.rules(tz);
    } catch (DateTimeException e) {
      throw invalid(text, "cannot tell the offset from TZ=" + tz + "; add one, such as +01:00", e);
    }
    var rules = posix == null ? zone.getRules() : posix;
    var offsets = rules.getValidOffsets(local);
    if (offsets.size() != 1) {
      var problem = offsets.isEmpty() ? "does not exist" : "occurs twice";
      throw invalid(
          text,
          "it %s in %s because the clocks change; add an offset such as %s"
              .formatted(problem, posix == null ? zone : tz, rules.getOffset(local)),
          null);
    }
    var offset = offsets.getFirst();
    return ofMillis(text, local.toInstant(offset).toEpochMilli(), posix == null ? zone : offset);
  }

  private static Duration age(String text) {
    try {
      return DurationText.parse(text.strip().substring(1));
    } catch (IllegalArgumentException e) {
      throw invalid(text, "a time before now needs units, as in -90s, -10m, -1h30m or -2d", e);
    }
  }

  private static TimeArgument ofMillis(String text, long millis, ZoneId zone) {
    if (millis < 0 || millis > MILLIS_MAX) {
      throw invalid(text, "timestamps cover the years 1970 to 3084", null);
    }
    return new TimeArgument(Timestamps.ofMillis(millis), zone);
  }

  private static CairnException invalid(String text, String reason, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID, "invalid time \"" + text + "\": " + reason, cause);
  }

  /// The date, time, zone and TSO, so that the user sees how the argument was understood.
  public String describe() {
    var time = SHOWN.format(Timestamps.toInstant(tso).atZone(zone));
    return time + " (" + (zone instanceof ZoneOffset ? "" : zone + ", ") + "TSO " + tso + ")";
  }
}
