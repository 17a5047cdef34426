package dev.cairn.coprocessor.number;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.decimal.DecimalParser;
import dev.cairn.coprocessor.decimal.Inexact;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;

/// Conversions from and to floating-point numbers.
public final class Reals {
  private static final double TWO_TO_63 = 0x1p63;
  private static final double TWO_TO_64 = 0x1p64;

  private Reals() {}

  public static double ofUnsigned(long value) {
    // The last bit is kept so that halving does not change the rounding.
    return value >= 0 ? value : 2.0 * (value >>> 1 | (value & 1));
  }

  /// Rounds half to even. A value out of range counts as a truncation and gives the nearest limit.
  public static long toSigned(double value, EvalContext context) {
    double rounded = Math.rint(value);
    if (Math.abs(rounded) > TWO_TO_63) {
      context.onTruncation(overflow(rounded, "bigint"));
    }
    return Double.isNaN(rounded) ? Long.MIN_VALUE : (long) rounded;
  }

  /// The same for an unsigned result. A negative value wraps around, except in an INSERT.
  public static long toUnsigned(double value, EvalContext context) {
    double rounded = Math.rint(value);
    if (rounded < 0 || rounded >= TWO_TO_64) {
      context.onTruncation(overflow(rounded, "bigint"));
      if (rounded > 0) {
        return -1;
      }
      return context.has(EvalContext.Flag.IN_INSERT) ? 0 : (long) rounded;
    }
    return rounded < TWO_TO_63 ? (long) rounded : (long) (rounded - TWO_TO_63) | Long.MIN_VALUE;
  }

  /// The shortest decimal that identifies the value. One with too many digits is rounded, or counts
  /// as a truncation if its integer part does not fit.
  public static Decimal toDecimal(double value, EvalContext context) {
    var text = toGeneralString(value);
    var parsed = DecimalParser.parse(text.getBytes(StandardCharsets.US_ASCII));
    if (parsed.loss() == Inexact.Loss.OVERFLOW) {
      context.onTruncation(
          SqlException.outOfRange("DECIMAL", text), SqlException.truncated("DECIMAL", text));
    } else if (parsed.loss() == Inexact.Loss.NOT_A_NUMBER) {
      throw SqlException.truncated("DECIMAL", Double.isNaN(value) ? text : "Inf");
    }
    return parsed.value();
  }

  /// The shortest digits that identify the value, without an exponent.
  public static String toPlainString(double value) {
    return isSpecial(value) ? special(value) : shortest(value).toPlainString();
  }

  /// The shortest digits that identify the value among floats, without an exponent.
  public static String floatToPlainString(float value) {
    if (isSpecial(value)) {
      return special(value);
    }
    var digits = new BigDecimal(Float.toString(value)).stripTrailingZeros();
    if (digits.precision() == 2) {
      var single = new BigDecimal(value).round(new MathContext(1));
      digits = single.floatValue() == value ? single : digits;
    }
    return digits.toPlainString();
  }

  /// The shortest digits, with an exponent for small and large values, as in TiDB's messages.
  public static String toGeneralString(double value) {
    if (isSpecial(value)) {
      return special(value);
    }
    var digits = shortest(value);
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= -4 && exponent < 6) {
      return digits.toPlainString();
    }
    return digits.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  /// The fewest digits that identify a finite value.
  public static BigDecimal shortest(double value) {
    var digits = BigDecimal.valueOf(value).stripTrailingZeros();
    // Java prints two digits where one is enough if the two are closer, as for 4.9E-324.
    if (digits.precision() == 2 && Math.abs(value) < Double.MIN_NORMAL) {
      var single = new BigDecimal(value).round(new MathContext(1));
      return single.doubleValue() == value ? single : digits;
    }
    return digits;
  }

  static SqlException overflow(double value, String type) {
    return new SqlException(1690, "constant " + toGeneralString(value) + " overflows " + type);
  }

  private static boolean isSpecial(double value) {
    return value == 0 || !Double.isFinite(value);
  }

  private static String special(double value) {
    if (value == 0) {
      return Math.copySign(1, value) < 0 ? "-0" : "0";
    }
    if (Double.isNaN(value)) {
      return "NaN";
    }
    return value > 0 ? "+Inf" : "-Inf";
  }

  /// TiDB's order: both zeros are equal, and NaN is less than every number.
  public static int compare(double a, double b) {
    return Double.compare(0.0 - b, 0.0 - a);
  }
}
