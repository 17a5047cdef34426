package dev.cairn.coprocessor.time;

/// Writes the numeric fields of dates and times.
final class Digits {
  private static final int[] MICROS_PER_DIGIT = {1_000_000, 100_000, 10_000, 1000, 100, 10, 1};

  private Digits() {}

  /// The microseconds that the last of `fsp` fractional digits stands for.
  static int unit(int fsp) {
    return MICROS_PER_DIGIT[Math.clamp(fsp, 0, DateTime.FSP_MAX)];
  }

  /// Appends `value`, which is not negative, with leading zeros up to `width`.
  static StringBuilder append(StringBuilder text, long value, int width) {
    long limit = 10;
    for (int i = 1; i < width; i++, limit *= 10) {
      if (value < limit) {
        text.append('0');
      }
    }
    return text.append(value);
  }

  static StringBuilder appendClock(StringBuilder text, int hour, int minute, int second) {
    append(text, hour, 2).append(':');
    append(text, minute, 2).append(':');
    return append(text, second, 2);
  }

  /// Appends a point and the first `fsp` digits, if there are any.
  static void appendFraction(StringBuilder text, int microsecond, int fsp) {
    if (fsp > 0) {
      append(text.append('.'), microsecond / unit(fsp), Math.min(fsp, DateTime.FSP_MAX));
    }
  }
}
