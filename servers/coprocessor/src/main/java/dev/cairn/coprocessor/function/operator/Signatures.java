package dev.cairn.coprocessor.function.operator;

import dev.cairn.coprocessor.type.EvalType;
import kvproto.tipb.ScalarFuncSig;

/// Finds the signatures of the functions that exist for every type, such as `LTInt` and `LTTime`.
final class Signatures {
  private Signatures() {}

  static ScalarFuncSig of(String prefix, EvalType type) {
    return ScalarFuncSig.valueOf(prefix + type.signatureName());
  }
}
