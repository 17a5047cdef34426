package dev.cairn.base.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Pattern;

/// Parses and formats duration settings: `"10s"`, `"250ms"`, `"1h30m"`, `"0.5s"`.
///
/// Units are `d`, `h`, `m`, `s`, `ms`, `us` and `ns`, each at most once and in descending order.
/// Zero is `"0s"` or `"0"`. Durations cannot be negative.
public final class DurationText {
  private static final String NUMBER = "([0-9]+(?:\\.[0-9]+)?)";
  private static final String[] UNITS = {"d", "h", "m", "s", "ms", "us", "ns"};
  private static final long[] NANOS = {
    86_400_000_000_000L, 3_600_000_000_000L, 60_000_000_000L, 1_000_000_000L, 1_000_000L, 1_000L, 1L
  };
  private static final Pattern PATTERN = buildPattern();

  private DurationText() {}

  /// Parses `text`. The message of the [IllegalArgumentException] describes the expected form.
  public static Duration parse(String text) {
    if (text.strip().equals("0")) {
      return Duration.ZERO;
    }
    var matcher = PATTERN.matcher(text.strip());
    if (!matcher.matches() || text.isBlank()) {
      throw new IllegalArgumentException(
          "a duration such as \"10s\", \"250ms\" or \"1h30m\", not \"" + text + "\"");
    }
    var nanos = BigDecimal.ZERO;
    for (int unit = 0; unit < UNITS.length; unit++) {
      var amount = matcher.group(unit + 1);
      if (amount != null) {
        nanos = nanos.add(new BigDecimal(amount).multiply(BigDecimal.valueOf(NANOS[unit])));
      }
    }
    if (nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("a duration below 292 years, not \"" + text + "\"");
    }
    return Duration.ofNanos(nanos.setScale(0, RoundingMode.DOWN).longValue());
  }

  /// Formats `duration`. [#parse(String)] accepts the result.
  public static String of(Duration duration) {
    var remaining = duration.toNanos();
    var out = new StringBuilder();
    for (int unit = 0; unit < UNITS.length && remaining > 0; unit++) {
      var amount = remaining / NANOS[unit];
      remaining %= NANOS[unit];
      if (amount > 0) {
        out.append(amount).append(UNITS[unit]);
      }
    }
    return out.isEmpty() ? "0s" : out.toString();
  }

  private static Pattern buildPattern() {
    var regex = new StringBuilder();
    for (var unit : UNITS) {
      regex.append("(?:").append(NUMBER).append(unit).append(")?");
    }
    return Pattern.compile(regex.toString());
  }
}
