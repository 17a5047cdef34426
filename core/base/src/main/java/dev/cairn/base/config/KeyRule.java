package dev.cairn.base.config;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// What to do with a key of TiKV or PD that Cairn does not bind as it is. Values are flag text.
public sealed interface KeyRule {
  /// Sets `key` to the same value.
  static KeyRule renamedTo(String key) {
    return new Applied(key, UnaryOperator.identity());
  }

  /// Refuses, with `reason`, every value that does not match the regular expression `harmless`.
  static KeyRule refusedUnless(String harmless, String reason) {
    return new Refused(value -> value.matches(harmless), reason);
  }

  /// Sets `key` to the converted value. `convert` refuses a value with an
  /// [IllegalArgumentException] that describes the expected form.
  record Applied(String key, UnaryOperator<String> convert) implements KeyRule {}

  /// A setting that must never be ignored, and that Cairn cannot honour unless it is harmless.
  record Refused(Predicate<String> isHarmless, String reason) implements KeyRule {}

  /// Accepted with any value, and named in a warning.
  record WithoutEffect() implements KeyRule {}
}
