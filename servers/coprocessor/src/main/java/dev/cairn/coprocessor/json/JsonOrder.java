package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.number.Reals;
import java.util.Arrays;
import java.util.List;

/// The order of JSON values: by kind first, then by content.
public final class JsonOrder {
  /// The kinds in ascending order. All numbers are of the kind `DOUBLE`.
  private static final List<String> KINDS =
      List.of(
          "NULL DOUBLE STRING OBJECT ARRAY BOOLEAN DATE TIME DATETIME OPAQUE BIT BLOB".split(" "));

  /// A DOUBLE this close to an integer value is equal to it.
  private static final double TOLERANCE = 1e-8;

  private JsonOrder() {}

  /// Returns -1, 0 or 1.
  public static int compare(JsonValue left, JsonValue right) {
    boolean sameKind =
        left.type() == right.type()
            && left.type() != JsonType.LITERAL
            && left.type() != JsonType.OPAQUE;
    int order = sameKind ? 0 : rank(left) - rank(right);
    return Integer.signum(order != 0 ? order : compareContent(left, right));
  }

  /// The result of `JSON_CONTAINS`.
  public static boolean contains(JsonValue target, JsonValue candidate) {
    if (target.isObject()) {
      return candidate.isObject() && containsMembers(target, candidate);
    }
    if (!target.isArray()) {
      return compare(target, candidate) == 0;
    }
    if (candidate.isArray()) {
      for (int i = 0; i < candidate.count(); i++) {
        if (!contains(target, candidate.child(i))) {
          return false;
        }
      }
      return true;
    }
    for (int i = 0; i < target.count(); i++) {
      if (contains(target.child(i), candidate)) {
        return true;
      }
    }
    return false;
  }

  private static boolean containsMembers(JsonValue target, JsonValue candidate) {
    for (int i = 0; i < candidate.count(); i++) {
      int index = target.indexOf(candidate.key(i));
      if (index < 0 || !contains(target.child(index), candidate.child(i))) {
        return false;
      }
    }
    return true;
  }

  private static int rank(JsonValue value) {
    boolean isInteger = value.type() == JsonType.INTEGER || value.type() == JsonType.UNSIGNED;
    return KINDS.indexOf(isInteger ? "DOUBLE" : value.typeName());
  }

  private static int compareContent(JsonValue left, JsonValue right) {
    return switch (left.type()) {
      case LITERAL -> Boolean.compare(left.isTrue(), right.isTrue());
      case INTEGER, UNSIGNED, DOUBLE -> compareNumbers(left, right);
      case STRING, OPAQUE -> Arrays.compareUnsigned(left.content(), right.content());
      case ARRAY -> compareArrays(left, right);
      case OBJECT -> compareObjects(left, right);
      case DATE, DATETIME, TIMESTAMP ->
          Long.compareUnsigned(
              left.longValue() & ~JsonValue.TIME_TYPE_MASK,
              right.longValue() & ~JsonValue.TIME_TYPE_MASK);
      case TIME -> Long.compare(left.longValue(), right.longValue());
    };
  }

  private static int compareNumbers(JsonValue left, JsonValue right) {
    if (left.type() == JsonType.DOUBLE || right.type() == JsonType.DOUBLE) {
      // Equal infinities give NaN, which the cast turns into 0.
      double difference = toDouble(left) - toDouble(right);
      boolean isClose = left.type() != right.type() && Math.abs(difference) < TOLERANCE;
      return isClose ? 0 : (int) Math.signum(difference);
    }
    boolean leftNegative = left.type() == JsonType.INTEGER && left.longValue() < 0;
    boolean rightNegative = right.type() == JsonType.INTEGER && right.longValue() < 0;
    return leftNegative == rightNegative
        ? Long.compareUnsigned(left.longValue(), right.longValue())
        : Boolean.compare(rightNegative, leftNegative);
  }

  /// The nearest double of an INTEGER, UNSIGNED or DOUBLE.
  public static double toDouble(JsonValue number) {
    if (number.type() == JsonType.DOUBLE) {
      return number.doubleValue();
    }
    long bits = number.longValue();
    return number.type() == JsonType.UNSIGNED ? Reals.ofUnsigned(bits) : (double) bits;
  }

  private static int compareArrays(JsonValue left, JsonValue right) {
    for (int i = 0; i < Math.min(left.count(), right.count()); i++) {
      int order = compare(left.child(i), right.child(i));
      if (order != 0) {
        return order;
      }
    }
    return left.count() - right.count();
  }

  private static int compareObjects(JsonValue left, JsonValue right) {
    int order = left.count() - right.count();
    for (int i = 0; order == 0 && i < left.count(); i++) {
      order = Arrays.compareUnsigned(left.key(i), right.key(i));
      if (order == 0) {
        order = compare(left.child(i), right.child(i));
      }
    }
    return order;
  }
}
