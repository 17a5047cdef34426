package dev.cairn.client.typed;

import java.util.Objects;
import java.util.function.Function;

/// Converts values to bytes and back. Implementations must be thread-safe. [Codecs] has the usual
/// ones.
///
/// @param <T> the type of the values
public interface Codec<T> {
  /// Throws [IllegalArgumentException] for a value that has no encoding.
  byte[] encode(T value);

  /// Throws [IllegalArgumentException] for bytes that are not a value of this type.
  T decode(byte[] bytes);

  /// A codec of two functions.
  static <T> Codec<T> of(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return encoder.apply(Objects.requireNonNull(value, "cannot encode null"));
      }

      @Override
      public T decode(byte[] bytes) {
        return decoder.apply(bytes);
      }
    };
  }

  /// A codec for a type that is stored as this one, such as `LONG.map(UserId::new, UserId::value)`.
  default <U> Codec<U> map(Function<T, U> wrap, Function<U, T> unwrap) {
    return of(value -> encode(unwrap.apply(value)), bytes -> wrap.apply(decode(bytes)));
  }
}
