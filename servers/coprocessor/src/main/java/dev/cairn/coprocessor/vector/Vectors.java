package dev.cairn.coprocessor.vector;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.number.Reals;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/// Reads vectors: `count:u32 element:f32*`, little-endian.
public final class Vectors {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private Vectors() {}

  /// The length of the vector at `offset`. Throws [RequestException] if it is truncated.
  public static int encodedLength(byte[] bytes, int offset) {
    if (bytes.length - offset < Integer.BYTES) {
      throw RequestException.undecodable("vector has no header");
    }
    long count = Integer.toUnsignedLong((int) INT.get(bytes, offset));
    long length = Integer.BYTES + count * Float.BYTES;
    if (length > bytes.length - offset) {
      throw RequestException.undecodable("vector of " + count + " elements is truncated");
    }
    return (int) length;
  }

  public static int dimensions(byte[] vector) {
    return (int) INT.get(vector, 0);
  }

  static float element(byte[] vector, int index) {
    return Float.intBitsToFloat((int) INT.get(vector, Integer.BYTES + index * Float.BYTES));
  }

  /// The text, such as `[1,2.5]`.
  public static byte[] toText(byte[] vector) {
    var text = new StringJoiner(",", "[", "]");
    for (int i = 0; i < dimensions(vector); i++) {
      text.add(Reals.floatToPlainString(element(vector, i)));
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /// Compares element by element; a prefix comes first. Returns -1, 0 or 1.
  public static int compare(byte[] left, byte[] right) {
    int common = Math.min(dimensions(left), dimensions(right));
    for (int i = 0; i < common; i++) {
      if (element(left, i) < element(right, i)) {
        return -1;
      } else if (element(left, i) > element(right, i)) {
        return 1;
      }
    }
    return Integer.compare(dimensions(left), dimensions(right));
  }
}
