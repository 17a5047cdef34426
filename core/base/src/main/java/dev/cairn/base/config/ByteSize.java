package dev.cairn.base.config;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/// A size setting, such as `4096`, `"256MiB"`, `"1GB"` or `"0.5 KiB"`.
///
/// Units are case-insensitive powers of 1024 (`KB` equals `KiB`). A bare number means bytes.
public record ByteSize(long bytes) implements Comparable<ByteSize> {
  private static final Pattern PATTERN =
      Pattern.compile("([0-9]+(?:\\.[0-9]+)?)\\s*(?:([KMGTPE]?)(?:I?B)?)");
  private static final String PREFIXES = "KMGTPE";

  /// Rejects a negative size.
  public ByteSize {
    if (bytes < 0) {
      throw new IllegalArgumentException("a size must not be negative: " + bytes);
    }
  }

  /// `count` bytes.
  public static ByteSize ofBytes(long count) {
    return new ByteSize(count);
  }

  /// `count` times 1024 bytes.
  public static ByteSize ofKib(long count) {
    return new ByteSize(Math.multiplyExact(count, 1L << 10));
  }

  /// `count` times 1024² bytes.
  public static ByteSize ofMib(long count) {
    return new ByteSize(Math.multiplyExact(count, 1L << 20));
  }

  /// Parses `text`. The message of the [IllegalArgumentException] describes the expected form.
  public static ByteSize parse(String text) {
    var matcher = PATTERN.matcher(text.strip().toUpperCase(Locale.ROOT));
    if (!matcher.matches()) {
      throw new IllegalArgumentException("a size such as \"256MiB\", not \"" + text + "\"");
    }
    var unit = matcher.group(2);
    var shift = unit.isEmpty() ? 0 : 10 * (PREFIXES.indexOf(unit) + 1);
    var bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(1L << shift));
    if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("a size below 8EiB, not \"" + text + "\"");
    }
    return new ByteSize(bytes.longValue());
  }

  /// The size as an `int`. Throws [ArithmeticException] at 2 GiB and above.
  public int toInt() {
    return Math.toIntExact(bytes);
  }

  @Override
  public int compareTo(ByteSize other) {
    return Long.compare(bytes, other.bytes);
  }

  /// Formats with the largest exact unit: `256MiB`, `1500B`. [#parse(String)] accepts the result.
  @Override
  public String toString() {
    if (bytes == 0) {
      return "0B";
    }
    var power = Math.min(Long.numberOfTrailingZeros(bytes) / 10, PREFIXES.length());
    var prefix = power == 0 ? "" : PREFIXES.charAt(power - 1) + "i";
    return (bytes >> (10 * power)) + prefix + "B";
  }
}
