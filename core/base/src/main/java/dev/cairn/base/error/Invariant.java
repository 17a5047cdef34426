package dev.cairn.base.error;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Assertions that are always enabled. A violation is a bug and stops the caller before it can
/// damage data.
public final class Invariant {
  private Invariant() {}

  /// Throws [CairnException] with code [ErrorCode#BUG] unless `holds`.
  public static void check(boolean holds, String message) {
    if (!holds) {
      throw new CairnException(ErrorCode.BUG, message);
    }
  }

  /// Returns `value`, or throws with code [ErrorCode#BUG] if it is null.
  public static <T> T present(@Nullable T value, String description) {
    if (value == null) {
      throw new CairnException(ErrorCode.BUG, "missing: " + description);
    }
    return value;
  }

  /// Like [#check(boolean, String)], with a lazily built message.
  public static void check(boolean holds, Supplier<String> message) {
    if (!holds) {
      throw new CairnException(ErrorCode.BUG, message.get());
    }
  }
}
