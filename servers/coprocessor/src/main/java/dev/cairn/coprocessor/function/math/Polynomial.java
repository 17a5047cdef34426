package dev.cairn.coprocessor.function.math;

/// A polynomial that is evaluated by Horner's rule, with a rounding after every operation.
final class Polynomial {
  private final double[] coefficients;

  /// @param coefficients from the highest power to the constant
  Polynomial(double... coefficients) {
    this.coefficients = coefficients.clone();
  }

  double at(double x) {
    double value = coefficients[0];
    for (int i = 1; i < coefficients.length; i++) {
      value = value * x + coefficients[i];
    }
    return value;
  }

  /// The same with one rounding for each multiplication and its addition.
  double fusedAt(double x) {
    double value = coefficients[0];
    for (int i = 1; i < coefficients.length; i++) {
      value = Math.fma(value, x, coefficients[i]);
    }
    return value;
  }
}
