package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads the time in a payload. Immutable.
final class DeviceTime {
  /// How far a device's clock may be from the arrival, where the arrival decides what it means.
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  /// Also takes an offset without a colon, and none.
  private static final DateTimeFormatter DATE_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .parseLenient()
          .optionalStart()
          .appendOffset("+HH", "Z")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  enum Unit {
    S(9),
    MS(6),
    US(3),
    NS(0);

    private final int nanosExponent;

    Unit(int nanosExponent) {
      this.nanosExponent = nanosExponent;
    }
  }

  private final Unit unit;
  private final @Nullable ZoneId zone;

  /// `zone` may be empty.
  DeviceTime(Unit unit, String zone) {
    this.unit = unit;
    try {
      this.zone = zone.isEmpty() ? null : ZoneId.of(zone);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "time-zone expects a name such as Europe/Berlin or an offset such as +01:00, not '%s'"
              .formatted(zone),
          e);
    }
  }

  /// Nanoseconds since 1970.
  long nanos(String text, Instant arrival) {
    try {
      var number = Numbers.parse(text);
      if (number != null) {
        return number.movePointRight(unit.nanosExponent).toBigInteger().longValueExact();
      }
      var parsed = DATE_TIME.parse(text.replace(' ', 'T'));
      return Reading.toNanos(
          parsed.isSupported(ChronoField.OFFSET_SECONDS)
              ? Instant.from(parsed)
              : resolve(LocalDateTime.from(parsed), arrival));
    } catch (ArithmeticException | DateTimeException e) {
      throw new IllegalArgumentException(
          "the time is neither in RFC 3339 nor a number in the time-unit: " + text, e);
    }
  }

  private Instant resolve(LocalDateTime local, Instant arrival) {
    checkArgument(
        local.getYear() > 1970,
        "the device's clock is not set: %s; time = \"arrival\" does without it",
        local);
    if (zone == null) {
      var utc = local.toInstant(ZoneOffset.UTC);
      checkArgument(
          Duration.between(utc, arrival).abs().compareTo(TOLERANCE) <= 0,
          "the time %s has no offset, and as UTC it is not within %s minutes of the arrival; set time-zone",
          local,
          TOLERANCE.toMinutes());
      return utc;
    }
    var change = zone.getRules().getTransition(local);
    if (change == null) {
      return local.atZone(zone).toInstant();
    }
    // The hour is repeated or skipped, so either offset may be meant. A message is not sent before
    // its time, and is more often prompt than an hour late.
    var before = local.toInstant(change.getOffsetBefore());
    var after = local.toInstant(change.getOffsetAfter());
    var earlier = change.isGap() ? after : before;
    var later = change.isGap() ? before : after;
    return later.isAfter(arrival.plus(TOLERANCE)) ? earlier : later;
  }
}
