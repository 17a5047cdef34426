package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.context.RequestException;
import java.io.ByteArrayOutputStream;

/// Operations on whole documents: a type code followed by a [JsonValue].
public final class Json {
  private static final int DOUBLE_PRECISION_BITS = 53;

  private Json() {}

  /// The length of the document at `offset`. Throws [RequestException] if it is corrupt.
  public static int encodedLength(byte[] bytes, int offset) {
    if (offset >= bytes.length) {
      throw RequestException.undecodable("JSON value is empty");
    }
    var root = new JsonValue(JsonType.of(bytes[offset]), bytes, offset + 1);
    return JsonValidator.end(root, bytes.length, 0) - offset;
  }

  /// Returns -1, 0 or 1.
  public static int compare(byte[] left, byte[] right) {
    return JsonOrder.compare(JsonValue.of(left), JsonValue.of(right));
  }

  /// The value of a document in a condition: only the number zero is false.
  public static boolean isTrue(byte[] document) {
    return JsonOrder.compare(JsonValue.of(document), JsonValues.ofUnsigned(0)) != 0;
  }

  /// The text in UTF-8, as TiDB prints it.
  public static byte[] toText(byte[] document) {
    return JsonPrinter.print(JsonValue.of(document));
  }

  /// The key by which TiDB groups documents. It is the same for `1` and `1.0`.
  public static byte[] hashKey(byte[] document) {
    var key = new ByteArrayOutputStream(document.length);
    writeKey(JsonValue.of(document), key);
    return key.toByteArray();
  }

  private static void writeKey(JsonValue value, ByteArrayOutputStream key) {
    var normal = isExactDouble(value) ? JsonValues.of(JsonOrder.toDouble(value)) : value;
    key.write(normal.type().code);
    key.write(normal.bytes, normal.offset, value.isContainer() ? Integer.BYTES : normal.size());
    for (int i = 0; value.isContainer() && i < value.count(); i++) {
      if (value.isObject()) {
        var name = JsonValues.ofString(value.key(i));
        key.write(name.bytes, name.offset, name.size());
      }
      writeKey(value.child(i), key);
    }
  }

  private static boolean isExactDouble(JsonValue value) {
    if (value.type() != JsonType.INTEGER && value.type() != JsonType.UNSIGNED) {
      return false;
    }
    long bits = value.longValue();
    long magnitude = value.type() == JsonType.INTEGER && bits < 0 ? -bits : bits;
    return Long.SIZE - Long.numberOfLeadingZeros(magnitude) - Long.numberOfTrailingZeros(magnitude)
        <= DOUBLE_PRECISION_BITS;
  }
}
