package dev.cairn.coprocessor.expression;

/// The implementation of one signature.
public interface ScalarFunction {
  /// Checks the call, with [Call#expect], and does the work that does not depend on a row.
  Expression compile(Call call);
}
