package dev.cairn.spring;

import dev.cairn.client.typed.Codec;
import java.io.IOException;
import java.util.Objects;

/// Gives the functions of a JSON mapper the exceptions of a [Codec].
record MapperCodec<T>(String typeName, Conversion<T, byte[]> writer, Conversion<byte[], T> reader)
    implements Codec<T> {
  interface Conversion<A, B> {
    B apply(A input) throws IOException;
  }

  @Override
  public byte[] encode(T value) {
    Objects.requireNonNull(value, "cannot encode null");
    try {
      var bytes = writer.apply(value);
      // A mapper also writes what it cannot read, such as a class without a usable constructor.
      var unused = reader.apply(bytes);
      return bytes;
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "cannot store a " + typeName + " as JSON: " + e.getMessage(), e);
    }
  }

  @Override
  public T decode(byte[] bytes) {
    try {
      return Objects.requireNonNull(reader.apply(bytes), "it is null");
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "cannot read a " + typeName + " from JSON: " + e.getMessage(), e);
    }
  }
}
