package dev.cairn.coprocessor.decimal;

import java.math.BigDecimal;

/// A DECIMAL value.
///
/// @param resultScale the number of fractional digits to display; a quotient has more
public record Decimal(BigDecimal value, int resultScale) {
  public static Decimal of(BigDecimal value) {
    return new Decimal(value, value.scale());
  }
}
