package dev.cairn.coprocessor.function.math;

/// Logarithms and powers, rounded as by TiDB on an x86-64 processor with fused multiply-add. See
/// [Trigonometry] for why [Math] does not serve.
final class Exponentials {
  private static final double LOG2_E = 1.4426950408889634;
  private static final double LOG10_E = 0.4342944819032518;

  /// The natural logarithm of 2 as a sum, split differently for [#log] and for [#exp].
  private static final double LOG_LN2_HIGH = 0.6931471803691238;

  private static final double LOG_LN2_LOW = 1.9082149292705877e-10;
  private static final double EXP_LN2_HIGH = 0.693147180559663;
  private static final double EXP_LN2_LOW = 2.8235290563031577e-13;

  /// The odd and the even terms of fdlibm's series for the logarithm.
  private static final Polynomial LOG_ODD =
      new Polynomial(
          0.14798198605116586, 0.1818357216161805, 0.2857142874366239, 0.6666666666666735);

  private static final Polynomial LOG_EVEN =
      new Polynomial(0.15313837699209373, 0.22222198432149784, 0.3999999999940942);

  /// The Taylor series of (e^x - 1) / x.
  private static final Polynomial EXP_SERIES =
      new Polynomial(1.0 / 40320, 1.0 / 5040, 1.0 / 720, 1.0 / 120, 1.0 / 24, 1.0 / 6, 0.5, 1);

  private static final long MANTISSA_MASK = (1L << 52) - 1;

  /// A power of two beyond this exponent is certain to overflow or underflow.
  private static final int EXPONENT_LIMIT = 4096;

  private Exponentials() {}

  /// @param x positive
  static double log(double x) {
    if (!Double.isFinite(x)) {
      return x;
    }
    // Like TiDB, this reads a subnormal number as if it had the leading bit of a normal one.
    long bits = (Double.doubleToRawLongBits(x) & MANTISSA_MASK) | Double.doubleToRawLongBits(1);
    double mantissa = Double.longBitsToDouble(bits);
    int exponent = Math.getExponent(x);
    if (mantissa > Math.sqrt(2)) {
      mantissa /= 2;
      exponent++;
    }
    double offset = mantissa - 1;
    double ratio = offset / (2 + offset);
    double square = ratio * ratio;
    double fourth = square * square;
    double series = square * LOG_ODD.at(fourth) + fourth * LOG_EVEN.at(fourth);
    double half = offset / 2 * offset;
    double correction = ratio * (half + series) + exponent * LOG_LN2_LOW;
    return exponent * LOG_LN2_HIGH - (half - correction - offset);
  }

  static double log2(double x) {
    if (!Double.isFinite(x)) {
      return x;
    }
    int exponent = exponentOf(x);
    double fraction = Math.scalb(x, -exponent);
    return fraction == 0.5 ? exponent - 1 : log(fraction) * LOG2_E + exponent;
  }

  static double log10(double x) {
    return log(x) * LOG10_E;
  }

  /// Shibata's method: sums the series for a sixteenth of the reduced argument, then squares the
  /// result four times.
  static double exp(double x) {
    double exponent = Math.rint(x * LOG2_E);
    if (exponent > Double.MAX_EXPONENT) {
      return Double.POSITIVE_INFINITY;
    }
    if (exponent < -EXPONENT_LIMIT) {
      return 0;
    }
    double reduced = Math.fma(-exponent, EXP_LN2_LOW, Math.fma(-exponent, EXP_LN2_HIGH, x)) / 16;
    double lessOne = reduced * EXP_SERIES.fusedAt(reduced);
    for (int i = 0; i < 3; i++) {
      lessOne *= lessOne + 2;
    }
    return Math.scalb(Math.fma(lessOne, lessOne + 2, 1), (int) exponent);
  }

  /// Handles the whole part of `y` by repeated squaring, and the rest by [#exp] and [#log].
  static double pow(double x, double y) {
    double size = Math.abs(y);
    if (x == 1) {
      return 1;
    }
    if (x == 0 || !Double.isFinite(x) || !Double.isFinite(y) || size >= 0x1p63) {
      return Math.pow(x, y);
    }
    if (size == 0.5) {
      return y > 0 ? Math.sqrt(x) : 1 / Math.sqrt(x);
    }
    long whole = (long) size;
    double rest = size - whole;
    if (rest == 0) {
      return multiplyByPower(1, x, whole, y < 0);
    }
    if (x < 0) {
      return Double.NaN;
    }
    int carry = rest > 0.5 ? 1 : 0;
    return multiplyByPower(exp((rest - carry) * log(x)), x, whole + carry, y < 0);
  }

  /// `factor * base^power` or its inverse. Binary exponents are kept apart, so that no step
  /// overflows.
  private static double multiplyByPower(double factor, double base, long power, boolean invert) {
    double product = factor;
    int productExponent = 0;
    int squareExponent = exponentOf(base);
    double square = Math.scalb(base, -squareExponent);
    for (long bits = power; bits != 0; bits >>= 1) {
      if (Math.abs(squareExponent) > EXPONENT_LIMIT) {
        productExponent += squareExponent;
        break;
      }
      if ((bits & 1) != 0) {
        product *= square;
        productExponent += squareExponent;
      }
      int shift = exponentOf(square * square);
      square = Math.scalb(square * square, -shift);
      squareExponent = 2 * squareExponent + shift;
    }
    return invert
        ? Math.scalb(1 / product, -productExponent)
        : Math.scalb(product, productExponent);
  }

  /// The power of two that leaves a fraction of at least 1/2 and less than 1.
  private static int exponentOf(double x) {
    return Math.abs(x) < Double.MIN_NORMAL
        ? Math.getExponent(x * 0x1p64) - 63
        : Math.getExponent(x) + 1;
  }
}
