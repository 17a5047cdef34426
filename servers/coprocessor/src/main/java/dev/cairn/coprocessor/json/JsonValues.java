package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/// Builds binary JSON values.
public final class JsonValues {
  /// How many objects and arrays TiDB allows around a value.
  static final int DEPTH_MAX = 100;

  /// Wildcards and nested calls can multiply a document's size.
  static final int DOCUMENT_BYTES_MAX = 64 << 20;

  private static final int KEY_BYTES_MAX = 0xffff;

  private JsonValues() {}

  public static JsonValue ofNull() {
    return finish(start(JsonType.LITERAL, 1).put(JsonValue.NULL));
  }

  public static JsonValue of(boolean value) {
    return finish(start(JsonType.LITERAL, 1).put(value ? JsonValue.TRUE : JsonValue.FALSE));
  }

  public static JsonValue of(long value) {
    return finish(start(JsonType.INTEGER, Long.BYTES).putLong(value));
  }

  public static JsonValue of(double value) {
    if (Double.isNaN(value)) {
      throw RequestException.unsupported("the JSON number " + value);
    }
    return finish(start(JsonType.DOUBLE, Double.BYTES).putDouble(value));
  }

  public static JsonValue of(DateTime value) {
    var type =
        switch (value.type()) {
          case DATE -> JsonType.DATE;
          case TIMESTAMP -> JsonType.TIMESTAMP;
          default -> JsonType.DATETIME;
        };
    return finish(start(type, Long.BYTES).putLong(value.bits() & ~JsonValue.TIME_TYPE_MASK));
  }

  public static JsonValue ofUnsigned(long value) {
    return finish(start(JsonType.UNSIGNED, Long.BYTES).putLong(value));
  }

  public static JsonValue ofTime(long nanos, int fsp) {
    return finish(start(JsonType.TIME, Long.BYTES + Integer.BYTES).putLong(nanos).putInt(fsp));
  }

  public static JsonValue ofString(byte[] text) {
    return finish(putString(start(JsonType.STRING, stringSize(text)), text));
  }

  public static JsonValue ofOpaque(TypeCode type, byte[] content) {
    var out = start(JsonType.OPAQUE, 1 + stringSize(content)).put((byte) type.code());
    return finish(putString(out, content));
  }

  public static JsonValue ofArray(List<JsonValue> elements) {
    return container(JsonType.ARRAY, List.of(), elements);
  }

  /// @param members a map from [JsonValue#noMembers]
  public static JsonValue ofObject(SortedMap<byte[], JsonValue> members) {
    return container(JsonType.OBJECT, members.keySet(), members.values());
  }

  /// Returns `value`, or raises TiDB's error if it has too many levels.
  public static JsonValue checkDepth(JsonValue value) {
    checkDepth(value, 0);
    return value;
  }

  private static void checkDepth(JsonValue value, int depth) {
    if (depth > DEPTH_MAX) {
      throw JsonErrors.tooDeep();
    }
    for (int i = 0; value.isContainer() && i < value.count(); i++) {
      checkDepth(value.child(i), depth + 1);
    }
  }

  static void checkSize(long size) {
    if (size > DOCUMENT_BYTES_MAX) {
      throw RequestException.limitExceeded(
          "JSON value is larger than " + (DOCUMENT_BYTES_MAX >> 20) + " MiB");
    }
  }

  private static JsonValue container(
      JsonType type, Collection<byte[]> keys, Collection<JsonValue> values) {
    long entriesEnd =
        JsonValue.HEADER_BYTES
            + (long) keys.size() * JsonValue.KEY_ENTRY_BYTES
            + (long) values.size() * JsonValue.VALUE_ENTRY_BYTES;
    long size = entriesEnd;
    for (var key : keys) {
      if (key.length > KEY_BYTES_MAX) {
        throw JsonErrors.keyTooLong();
      }
      size += key.length;
    }
    for (var value : values) {
      size += value.type() == JsonType.LITERAL ? 0 : value.size();
    }
    var out = start(type, size).putInt(values.size()).putInt((int) size);
    int next = (int) entriesEnd;
    for (var key : keys) {
      out.putInt(next).putShort((short) key.length).put(1 + next, key);
      next += key.length;
    }
    for (var value : values) {
      out.put(value.type().code);
      if (value.type() == JsonType.LITERAL) {
        out.putInt(value.bytes[value.offset]);
      } else {
        out.putInt(next).put(1 + next, value.bytes, value.offset, value.size());
        next += value.size();
      }
    }
    return finish(out);
  }

  private static long stringSize(byte[] text) {
    int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(text.length | 1);
    return (long) Math.ceilDiv(lengthBits, 7) + text.length;
  }

  private static ByteBuffer putString(ByteBuffer out, byte[] text) {
    int length = text.length;
    for (; length >= 0x80; length >>>= 7) {
      out.put((byte) (length | 0x80));
    }
    return out.put((byte) length).put(text);
  }

  private static ByteBuffer start(JsonType type, long size) {
    checkSize(size);
    return ByteBuffer.wrap(new byte[1 + (int) size]).order(ByteOrder.LITTLE_ENDIAN).put(type.code);
  }

  @SuppressWarnings("ByteBufferBackingArray") // start() wraps a whole array.
  private static JsonValue finish(ByteBuffer document) {
    return JsonValue.of(document.array());
  }
}
