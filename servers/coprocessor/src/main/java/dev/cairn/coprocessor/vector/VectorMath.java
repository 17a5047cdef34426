package dev.cairn.coprocessor.vector;

import static dev.cairn.coprocessor.vector.Vectors.dimensions;
import static dev.cairn.coprocessor.vector.Vectors.element;

import dev.cairn.coprocessor.context.SqlException;

/// Distances and norms. Sums have the same precision and order as TiDB's, so the results are equal
/// to the last bit. A result may be NaN.
public final class VectorMath {
  private VectorMath() {}

  public static double l1Distance(byte[] left, byte[] right) {
    int count = commonDimensions(left, right);
    float sum = 0;
    for (int i = 0; i < count; i++) {
      sum += Math.abs(element(left, i) - element(right, i));
    }
    return sum;
  }

  public static double l2Distance(byte[] left, byte[] right) {
    int count = commonDimensions(left, right);
    float sum = 0;
    for (int i = 0; i < count; i++) {
      float difference = element(left, i) - element(right, i);
      sum += difference * difference;
    }
    return Math.sqrt(sum);
  }

  public static double innerProduct(byte[] left, byte[] right) {
    int count = commonDimensions(left, right);
    float sum = 0;
    for (int i = 0; i < count; i++) {
      sum += element(left, i) * element(right, i);
    }
    return sum;
  }

  public static double cosineDistance(byte[] left, byte[] right) {
    double similarity =
        innerProduct(left, right)
            / Math.sqrt(innerProduct(left, left) * innerProduct(right, right));
    return 1 - Math.clamp(similarity, -1.0, 1.0);
  }

  public static double l2Norm(byte[] vector) {
    double sum = 0;
    for (int i = 0; i < dimensions(vector); i++) {
      double value = element(vector, i);
      sum += value * value;
    }
    return Math.sqrt(sum);
  }

  private static int commonDimensions(byte[] left, byte[] right) {
    if (dimensions(left) != dimensions(right)) {
      throw new SqlException(
          1105,
          "vectors have different dimensions: " + dimensions(left) + " and " + dimensions(right));
    }
    return dimensions(left);
  }
}
