package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.type.EvalType;
import kvproto.tipb.ScalarFuncSig;

/// Finds the signatures of the functions that exist for every type, such as `LTInt` and `LTTime`.
final class Signatures {
  private Signatures() {}

  static ScalarFuncSig of(String prefix, EvalType type) {
    return ScalarFuncSig.valueOf(prefix + nameOf(type));
  }

  static String nameOf(EvalType type) {
    return switch (type) {
      case INT -> "Int";
      case REAL -> "Real";
      case DECIMAL -> "Decimal";
      case STRING -> "String";
      case DATETIME -> "Time";
      case DURATION -> "Duration";
      case JSON -> "Json";
      case VECTOR -> "VectorFloat32";
    };
  }
}
