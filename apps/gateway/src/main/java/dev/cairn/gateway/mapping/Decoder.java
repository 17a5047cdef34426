package dev.cairn.gateway.mapping;

import org.jspecify.annotations.Nullable;

/// Reads the fields of a payload format. Must be thread-safe.
///
/// To add one, name its class in `META-INF/services/dev.cairn.gateway.mapping.Decoder`, and put the
/// jar in `CAIRN_CLASS_PATH`.
public interface Decoder {
  /// The value of `decoder` in a mapping.
  String name();

  /// Throws [IllegalArgumentException] if a mapping's selector is invalid.
  default void check(String selector) {}

  /// An exception, here or from the result, skips the message.
  Fields decode(byte[] payload);

  /// A decoded payload.
  interface Fields {
    /// A field as text, such as `21.5` or `true`; null if the payload lacks it.
    @Nullable String get(String selector);
  }
}
