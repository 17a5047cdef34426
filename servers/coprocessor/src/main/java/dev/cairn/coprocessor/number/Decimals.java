package dev.cairn.coprocessor.number;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;

/// Conversions from decimals to integers.
public final class Decimals {
  private static final Decimal SIGNED_MIN = Decimal.of(Long.MIN_VALUE);
  private static final Decimal SIGNED_MAX = Decimal.of(Long.MAX_VALUE);
  private static final Decimal UNSIGNED_MAX = Decimal.ofUnsigned(-1);

  private Decimals() {}

  /// Whether a whole number is in the range of BIGINT or BIGINT UNSIGNED.
  public static boolean fits(Decimal whole, boolean unsigned) {
    return whole.compareTo(unsigned ? Decimal.ZERO : SIGNED_MIN) >= 0
        && whole.compareTo(unsigned ? UNSIGNED_MAX : SIGNED_MAX) <= 0;
  }

  /// Rounds half away from zero. A value out of range counts as a truncation and gives the nearest
  /// limit.
  public static long toInteger(Decimal value, boolean unsigned, EvalContext context) {
    var whole = value.round(0);
    if (fits(whole, unsigned)) {
      return whole.value().longValue();
    }
    context.onTruncation(
        SqlException.outOfRange(unsigned ? "BIGINT UNSIGNED" : "BIGINT", value.toString()),
        SqlException.truncated("DECIMAL", value.toString()));
    if (unsigned) {
      return whole.signum() < 0 ? 0 : -1;
    }
    return whole.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
  }
}
