package dev.cairn.coprocessor.function.math;

import java.math.BigInteger;

/// An angle as a number of right angles and a rest of at most 45 degrees either way.
///
/// @param quadrant from 0 to 3
/// @param rest in radians
record Angle(int quadrant, double rest) {
  private static final double OCTANTS_PER_RADIAN = 1.2732395447351628;

  /// Their sum is pi/4, and the first two have exact products with small integers (Cody and Waite).
  private static final double[] OCTANT_PARTS = {
    0.7853981256484985, 3.774894707930798e-8, 2.6951514290790595e-15
  };

  private static final double SMALL_MAX = 0x1p29;
  private static final int MANTISSA_BITS = 52;

  /// @param radians finite and not negative
  static Angle of(double radians) {
    if (radians >= SMALL_MAX) {
      return ofLarge(radians);
    }
    long quadrants = ((long) (radians * OCTANTS_PER_RADIAN) + 1) / 2;
    double rest = radians;
    for (double part : OCTANT_PARTS) {
      rest -= 2 * quadrants * part;
    }
    return new Angle((int) (quadrants & 3), rest);
  }

  /// Multiplies by 4/pi in fixed point, and cuts the fraction to the bits of a double.
  private static Angle ofLarge(double radians) {
    int exponent = Math.getExponent(radians) - MANTISSA_BITS;
    var mantissa = BigInteger.valueOf((long) Math.scalb(radians, -exponent));
    var octants = mantissa.multiply(FixedPoint.OCTANTS_PER_RADIAN);
    int point = FixedPoint.BITS - exponent;
    var whole = octants.shiftRight(point);
    var fraction = octants.subtract(whole.shiftLeft(point));
    int excess = fraction.bitLength() - (MANTISSA_BITS + 1);
    double part = Math.scalb(fraction.shiftRight(excess).doubleValue(), excess - point);
    int octant = whole.intValue() & 7;
    return new Angle((octant + 1) / 2 & 3, (part - (octant & 1)) * (Math.PI / 4));
  }

  /// 4/pi with enough bits for the largest double, computed on first use by Machin's formula.
  private static final class FixedPoint {
    static final int BITS = 1280;
    static final BigInteger OCTANTS_PER_RADIAN =
        BigInteger.ONE.shiftLeft(2 * BITS).divide(arccot(5).shiftLeft(2).subtract(arccot(239)));

    private FixedPoint() {}

    private static BigInteger arccot(long x) {
      var sum = BigInteger.ZERO;
      var power = BigInteger.ONE.shiftLeft(BITS).divide(BigInteger.valueOf(x));
      for (long n = 1; power.signum() != 0; n += 2) {
        sum = sum.add(power.divide(BigInteger.valueOf(n)));
        power = power.divide(BigInteger.valueOf(-x * x));
      }
      return sum;
    }
  }
}
