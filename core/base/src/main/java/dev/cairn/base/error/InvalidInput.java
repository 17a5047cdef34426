package dev.cairn.base.error;

/// Refuses a flag, an argument or a file of the user with [ErrorCode#CONFIG_INVALID].
public final class InvalidInput {
  private InvalidInput() {}

  /// The exception to throw.
  public static CairnException invalid(String problem) {
    return new CairnException(ErrorCode.CONFIG_INVALID, problem);
  }

  /// Throws [#invalid] unless `condition` holds.
  public static void requireValid(boolean condition, String problem) {
    if (!condition) {
      throw invalid(problem);
    }
  }
}
