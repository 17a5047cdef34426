package dev.cairn.base.error;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Assertions that are always enabled. A violation is a bug and stops the caller before it can
/// damage data.
public final class Invariant {
  private Invariant() {}

  /// Throws [CairnException] with code [ErrorCode#BUG] unless `holds`.
  public static void check(boolean holds, String broken) {
    if (!holds) {
      throw new CairnException(ErrorCode.BUG, broken);
    }
  }

  /// Returns `value`, or throws with code [ErrorCode#BUG] if it is null.
  public static <T> T present(@Nullable T value, String what) {
    if (value == null) {
      throw new CairnException(ErrorCode.BUG, "missing: " + what);
    }
    return value;
  }

  /// Like [#check(boolean, String)], with a lazily built message.
  public static void check(boolean holds, Supplier<String> broken) {
    if (!holds) {
      throw new CairnException(ErrorCode.BUG, broken.get());
    }
  }
}
