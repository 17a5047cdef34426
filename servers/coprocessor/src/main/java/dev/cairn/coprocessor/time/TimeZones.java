package dev.cairn.coprocessor.time;

import dev.cairn.base.env.SystemZone;
import dev.cairn.coprocessor.context.RequestException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Time zones. Around a daylight saving change, local times resolve as in Go, which TiDB is written
/// in, and not as in [java.time.ZonedDateTime].
public final class TimeZones {
  /// Names in the IANA database that the JDK leaves out.
  private static final Map<String, String> ALIASES =
      Map.of(
          "EST", "America/Panama",
          "MST", "America/Phoenix",
          "HST", "Pacific/Honolulu",
          "ROC", "Asia/Taipei",
          "Factory", "UTC");

  private static final Duration GAP_MAX = Duration.ofHours(4);

  private TimeZones() {}

  /// The zone of a request: the named one, or without a name the fixed offset east of UTC. TiDB
  /// sends `System` if it cannot name its own zone, and then expects the store to be in the same.
  public static ZoneId of(String name, long offsetSeconds) {
    try {
      if (name.isEmpty()) {
        return ZoneOffset.ofTotalSeconds(Math.toIntExact(offsetSeconds));
      }
      var zone = name.equalsIgnoreCase("System") ? SystemZone.get() : ZoneId.of(name, ALIASES);
      return zone.normalized();
    } catch (DateTimeException | ArithmeticException e) {
      throw RequestException.malformed(
          "unknown time zone '%s' with offset %d s".formatted(name, offsetSeconds), e);
    }
  }

  /// When a clock in `zone` shows `local`. A repeated time is the first of the two west of UTC and
  /// the second east of it. A skipped time gives an instant next to the gap.
  public static Instant instant(LocalDateTime local, ZoneId zone) {
    if (zone instanceof ZoneOffset offset) {
      return local.toInstant(offset);
    }
    var rules = zone.getRules();
    var estimate = local.toInstant(rules.getOffset(local.toInstant(ZoneOffset.UTC)));
    return local.toInstant(rules.getOffset(estimate));
  }

  /// The same, but null for a skipped time.
  static @Nullable Instant exactInstant(LocalDateTime local, ZoneId zone) {
    var instant = instant(local, zone);
    boolean isExact =
        zone instanceof ZoneOffset || LocalDateTime.ofInstant(instant, zone).equals(local);
    return isExact ? instant : null;
  }

  /// When a clock in `zone` shows `time`. For a time that does not exist, a change of the zone's
  /// offset within four hours of it, or else null.
  public static @Nullable Instant instantOrTransition(DateTime time, ZoneId zone) {
    var exact = time.toInstant(zone);
    if (exact != null) {
      return exact;
    }
    var near = instant(time.toLocal(), zone);
    var before = zone.getRules().previousTransition(near.plusNanos(1));
    if (before != null && !before.getInstant().plus(GAP_MAX).isBefore(near)) {
      return before.getInstant();
    }
    var after = zone.getRules().nextTransition(near);
    return after != null && !near.plus(GAP_MAX).isBefore(after.getInstant())
        ? after.getInstant()
        : null;
  }
}
