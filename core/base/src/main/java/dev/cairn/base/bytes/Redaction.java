package dev.cairn.base.bytes;

import org.jspecify.annotations.Nullable;

/// Renders a value for a log that hides user keys. It also hides the keys inside other values, such
/// as a Region or an operator step.
public final class Redaction {
  /// What stands for hidden data.
  public static final String HIDDEN = "?";

  private static final ThreadLocal<Boolean> IS_ON = ThreadLocal.withInitial(() -> false);

  /// Text that may quote user keys without [marks][Printable#marked], and is hidden as a whole.
  public record UserText(String text) {
    @Override
    public String toString() {
      return isOn() ? HIDDEN : text;
    }
  }

  private Redaction() {}

  /// The string form of `value`, with [#HIDDEN] for each [Key], [KeyRange] and [UserText] in it.
  public static String render(@Nullable Object value) {
    IS_ON.set(true);
    try {
      return String.valueOf(value);
    } finally {
      IS_ON.set(false);
    }
  }

  static boolean isOn() {
    return IS_ON.get();
  }
}
