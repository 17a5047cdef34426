package dev.cairn.coprocessor.number;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;

/// Fits the result of a cast to the precision and scale of its type.
public final class ResultTypes {
  private static final int DECIMAL_DIGITS_MAX = 81;
  private static final int REAL_EXPONENT_MAX = 308;

  private ResultTypes() {}

  /// Rounds with a warning. A value that is too large counts as a truncation and gives the limit.
  public static Decimal fit(Decimal value, SqlType type, EvalContext context) {
    var result = value;
    int precision = type.length();
    int scale = type.decimals();
    if (precision >= 0 && scale >= 0) {
      if (precision < scale) {
        throw new SqlException(
            1427, "For float(M,D), double(M,D) or decimal(M,D), M must be >= D (column '').");
      }
      result = value.scale() == scale ? value : value.round(scale);
      if (result.integerDigits() > precision - scale) {
        if (precision > DECIMAL_DIGITS_MAX) {
          throw RequestException.malformed("a DECIMAL cannot have %d digits".formatted(precision));
        }
        context.onTruncation(
            SqlException.outOfRange("DECIMAL", "(%d, %d)".formatted(precision, scale)));
        var limit = Decimal.max(precision, scale);
        result = value.signum() < 0 ? limit.negate() : limit;
      } else if (value.scale() > scale && result.compareTo(value) != 0) {
        context.warn(SqlException.truncated("DECIMAL", value.toString()));
      }
    }
    return type.isUnsigned() && result.signum() < 0 ? Decimal.ZERO : result;
  }

  /// Rounds if the type has a scale, and throws if the value is out of its range.
  public static double fit(double value, SqlType type) {
    double result = value;
    boolean isFloat = type.code() == TypeCode.FLOAT;
    if (type.length() >= 0 && type.decimals() >= 0) {
      double unit = powerOfTen(type.decimals());
      if (Double.isFinite(value * unit)) {
        result = Math.rint(value * unit) / unit;
      }
      double limit = powerOfTen(type.length() - type.decimals()) - powerOfTen(-type.decimals());
      if (Math.abs(result) > limit) {
        throw SqlException.outOfRange("DOUBLE", "");
      }
    }
    if ((type.isUnsigned() && result < 0) || (isFloat && Math.abs(result) > Float.MAX_VALUE)) {
      throw Reals.overflow(result, isFloat ? "float" : "double");
    }
    return result;
  }

  private static double powerOfTen(int exponent) {
    return exponent > REAL_EXPONENT_MAX
        ? Double.POSITIVE_INFINITY
        : Double.parseDouble("1e" + exponent);
  }
}
