package dev.cairn.client.typed;

import dev.cairn.base.bytes.MemComparable;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/// The stored form of a tuple: each element's bytes in the [MemComparable] encoding, in turn.
final class Tuples {
  private Tuples() {}

  static byte[] join(byte[]... elements) {
    var out = new ByteArrayOutputStream();
    for (var element : elements) {
      out.writeBytes(MemComparable.encode(element));
    }
    return out.toByteArray();
  }

  static byte[][] split(byte[] tuple, int count) {
    var elements = new byte[count][];
    var rest = tuple;
    for (int i = 0; i < count; i++) {
      var encoded = i == count - 1 ? rest : MemComparable.withoutWhatFollows(rest);
      if (!MemComparable.isEncoded(encoded)) {
        throw new IllegalArgumentException("it is not a tuple of " + count + " elements");
      }
      elements[i] = MemComparable.decode(encoded);
      rest = Arrays.copyOfRange(rest, encoded.length, rest.length);
    }
    return elements;
  }
}
