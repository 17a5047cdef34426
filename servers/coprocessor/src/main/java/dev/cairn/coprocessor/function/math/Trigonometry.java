package dev.cairn.coprocessor.function.math;

/// The circular functions, by the approximations in Moshier's Cephes library.
///
/// TiDB computes the same approximations, and [Math] often differs from them in the last bit. A
/// filter such as `SIN(a) = SIN(1)` compares a result from here with one from TiDB, so the order of
/// the operations must not change.
final class Trigonometry {
  private static final Polynomial SINE =
      new Polynomial(
          1.5896230157654656e-10,
          -2.5050747762857807e-8,
          2.7557313621385722e-6,
          -0.0001984126982958954,
          0.008333333333322118,
          -0.1666666666666663);
  private static final Polynomial COSINE =
      new Polynomial(
          -1.1358536521387682e-11,
          2.087570084197473e-9,
          -2.755731417929674e-7,
          2.4801587288851704e-5,
          -0.0013888888888873056,
          0.041666666666666595);
  private static final Polynomial TANGENT_NUMERATOR =
      new Polynomial(-13093.693918138379, 1153516.6483858742, -17956525.197648488);
  private static final Polynomial TANGENT_DENOMINATOR =
      new Polynomial(
          1.0, 13681.296347069296, -1320892.3444021097, 25008380.18233579, -53869575.592945464);
  private static final Polynomial ARCTANGENT_NUMERATOR =
      new Polynomial(
          -0.8750608600031904,
          -16.157537187333652,
          -75.00855792314705,
          -122.88666844901361,
          -64.85021904942025);
  private static final Polynomial ARCTANGENT_DENOMINATOR =
      new Polynomial(
          1.0,
          24.858464901423062,
          165.02700983169885,
          432.88106049129027,
          485.3903996359137,
          194.5506571482614);

  private static final double RIGHT_ANGLE = Math.PI / 2;

  /// What [#RIGHT_ANGLE] lacks of pi/2.
  private static final double RIGHT_ANGLE_ERROR = 6.123233995736766e-17;

  private static final double TAN_THREE_EIGHTHS_PI = 2.414213562373095;

  /// With the bits that Go gives it, which show in TiDB's row format.
  private static final double NOT_A_NUMBER = Double.longBitsToDouble(0x7FF8000000000001L);

  private Trigonometry() {}

  static double sin(double x) {
    return Math.copySign(1, x) * shiftedSine(Math.abs(x), 0);
  }

  static double cos(double x) {
    return shiftedSine(Math.abs(x), 1);
  }

  /// The sine of `x` plus a number of right angles.
  private static double shiftedSine(double x, int rightAngles) {
    if (!Double.isFinite(x)) {
      return NOT_A_NUMBER;
    }
    var angle = Angle.of(x);
    int quadrant = angle.quadrant() + rightAngles;
    double rest = angle.rest();
    double square = rest * rest;
    double value =
        (quadrant & 1) == 0
            ? rest + rest * square * SINE.at(square)
            : 1 - square / 2 + square * square * COSINE.at(square);
    return (quadrant & 2) == 0 ? value : -value;
  }

  static double tan(double x) {
    if (!Double.isFinite(x)) {
      return NOT_A_NUMBER;
    }
    var angle = Angle.of(Math.abs(x));
    double value = angle.rest();
    double square = value * value;
    if (square > 1e-14) {
      value += value * (square * TANGENT_NUMERATOR.at(square) / TANGENT_DENOMINATOR.at(square));
    }
    return Math.copySign(1, x) * ((angle.quadrant() & 1) == 0 ? value : -1 / value);
  }

  static double atan(double x) {
    double size = Math.abs(x);
    double angle;
    if (size > TAN_THREE_EIGHTHS_PI) {
      angle = RIGHT_ANGLE - smallAtan(1 / size) + RIGHT_ANGLE_ERROR;
    } else if (size > 0.66) {
      angle = RIGHT_ANGLE / 2 + smallAtan((size - 1) / (size + 1)) + RIGHT_ANGLE_ERROR / 2;
    } else {
      angle = smallAtan(size);
    }
    return Math.copySign(angle, x);
  }

  private static double smallAtan(double x) {
    double square = x * x;
    return x * (square * ARCTANGENT_NUMERATOR.at(square) / ARCTANGENT_DENOMINATOR.at(square)) + x;
  }

  static double atan2(double y, double x) {
    if (x == 0 || y == 0 || !Double.isFinite(x) || !Double.isFinite(y)) {
      return Math.atan2(y, x);
    }
    double angle = atan(y / x);
    if (x > 0) {
      return angle;
    }
    return angle > 0 ? angle - Math.PI : angle + Math.PI;
  }

  /// @param x from -1 to 1
  static double asin(double x) {
    double sine = Math.abs(x);
    double cosine = Math.sqrt(1 - x * x);
    return Math.copySign(sine > 0.7 ? RIGHT_ANGLE - atan(cosine / sine) : atan(sine / cosine), x);
  }

  /// @param x from -1 to 1
  static double acos(double x) {
    return RIGHT_ANGLE - asin(x);
  }
}
