package dev.cairn.coprocessor.decimal;

import java.nio.charset.StandardCharsets;

/// Decimal literals for tests.
public final class TestDecimals {
  private TestDecimals() {}

  /// Parses text that is known to be a number. [DecimalParser] takes any text.
  public static Decimal parse(String text) {
    var parsed = DecimalParser.parse(text.getBytes(StandardCharsets.UTF_8));
    if (parsed.loss() != Inexact.Loss.NONE) {
      throw new NumberFormatException("not a DECIMAL: " + text);
    }
    return parsed.value();
  }
}
