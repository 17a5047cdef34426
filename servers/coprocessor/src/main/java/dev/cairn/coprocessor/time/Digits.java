package dev.cairn.coprocessor.time;

/// Reads and writes the numeric fields of dates and times.
final class Digits {
  private static final int[] MICROS_PER_DIGIT = {1_000_000, 100_000, 10_000, 1000, 100, 10, 1};

  private Digits() {}

  /// The microseconds that the last of `fsp` fractional digits stands for.
  static int unit(int fsp) {
    return MICROS_PER_DIGIT[Math.clamp(fsp, 0, DateTime.FSP_MAX)];
  }

  static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /// The position after the digits from `start`.
  static int end(String text, int start) {
    int end = start;
    while (end < text.length() && isDigit(text.charAt(end))) {
      end++;
    }
    return end;
  }

  /// The value of `text`, or -1 if it is empty, is not all digits or exceeds a `long`.
  static long parse(String text) {
    long value = text.isEmpty() ? -1 : 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = text.charAt(i) - '0';
      if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
        return -1;
      }
      value = value * 10 + digit;
    }
    return value;
  }

  /// The microseconds of the digits after a point, rounded half up to `fsp` digits: up to a
  /// million.
  static int parseFraction(String digits, int fsp) {
    int tenths = 0;
    for (int i = 0; i <= DateTime.FSP_MAX; i++) {
      tenths = tenths * 10 + (i < digits.length() ? digits.charAt(i) - '0' : 0);
    }
    int unit = unit(fsp);
    return (tenths + unit * 5) / (unit * 10) * unit;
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
