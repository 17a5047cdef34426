package dev.cairn.coprocessor.decimal;

/// The result of an operation that may lose digits, for the caller to report as its statement asks.
public record Inexact(Decimal value, Loss loss) {
  /// What was lost.
  public enum Loss {
    NONE,
    /// Fractional digits, or text after the number.
    TRUNCATED,
    /// Integer digits.
    OVERFLOW,
    /// The text does not start with a number.
    NOT_A_NUMBER,
    /// The exponent in the text does not fit 64 bits.
    BAD_EXPONENT
  }
}
