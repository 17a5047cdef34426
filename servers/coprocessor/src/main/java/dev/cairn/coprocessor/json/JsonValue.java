package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.TypeCode;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A view of a value inside a binary JSON document. Numbers are little-endian.
///
/// ```
/// document    = type:u8 value
/// object      = count:u32 size:u32 key-entry* value-entry* key* value*
/// array       = count:u32 size:u32 value-entry* value*
/// key-entry   = offset:u32 length:u16          in ascending order of the keys' bytes
/// value-entry = type:u8 (offset:u32 | literal padded to 4 bytes)
/// literal     = 0 (null) | 1 (true) | 2 (false)
/// number      = 8 bytes
/// string      = length:varint byte*
/// opaque      = sql-type:u8 string
/// date        = the fields of a DateTime:u64   also DATETIME and TIMESTAMP
/// time        = nanoseconds:i64 fractional-digits:u32
/// ```
///
/// Offsets and `size` count from the start of the object or array.
public final class JsonValue {
  static final int HEADER_BYTES = 8;
  static final int KEY_ENTRY_BYTES = 6;
  static final int VALUE_ENTRY_BYTES = 5;
  static final byte NULL = 0;
  static final byte TRUE = 1;
  static final byte FALSE = 2;

  /// The bits of a [DateTime] that hold its type and its number of fractional digits.
  static final long TIME_TYPE_MASK = 0xf;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  final byte[] bytes;
  final int offset;
  private final JsonType type;

  JsonValue(JsonType type, byte[] bytes, int offset) {
    this.type = type;
    this.bytes = bytes;
    this.offset = offset;
  }

  /// The root of a valid document.
  public static JsonValue of(byte[] document) {
    return new JsonValue(JsonType.of(document[0]), document, 1);
  }

  /// This value as a document, which must not be changed.
  public byte[] toDocument() {
    if (offset == 1) {
      return bytes;
    }
    var document = Arrays.copyOfRange(bytes, offset - 1, offset + size());
    document[0] = type.code;
    return document;
  }

  public JsonType type() {
    return type;
  }

  /// The result of `JSON_TYPE`.
  public String typeName() {
    return switch (type) {
      case LITERAL -> isNull() ? "NULL" : "BOOLEAN";
      case UNSIGNED -> "UNSIGNED INTEGER";
      case TIMESTAMP -> "DATETIME";
      case OPAQUE -> opaqueTypeName();
      case OBJECT, ARRAY, INTEGER, DOUBLE, STRING, DATE, DATETIME, TIME -> type.name();
    };
  }

  private String opaqueTypeName() {
    int code = opaqueType();
    if (code == TypeCode.VARCHAR.code()
        || (code >= TypeCode.TINY_BLOB.code() && code <= TypeCode.STRING.code())) {
      return "BLOB";
    }
    return code == TypeCode.BIT.code() ? "BIT" : "OPAQUE";
  }

  public boolean isObject() {
    return type == JsonType.OBJECT;
  }

  public boolean isArray() {
    return type == JsonType.ARRAY;
  }

  public boolean isContainer() {
    return isObject() || isArray();
  }

  public boolean isNull() {
    return type == JsonType.LITERAL && bytes[offset] == NULL;
  }

  public boolean isTrue() {
    return type == JsonType.LITERAL && bytes[offset] == TRUE;
  }

  /// An INTEGER or UNSIGNED, or a TIME in nanoseconds.
  public long longValue() {
    return (long) LONG.get(bytes, offset);
  }

  public double doubleValue() {
    return Double.longBitsToDouble(longValue());
  }

  /// The number of fractional digits of a TIME.
  public int timeDigits() {
    return intAt(Long.BYTES);
  }

  /// A DATE, DATETIME or TIMESTAMP, with `fsp` fractional digits.
  public DateTime dateTime(int fsp) {
    var sqlType =
        switch (type) {
          case DATE -> TypeCode.DATE;
          case TIMESTAMP -> TypeCode.TIMESTAMP;
          default -> TypeCode.DATETIME;
        };
    return new DateTime(longValue() & ~TIME_TYPE_MASK).as(sqlType, fsp);
  }

  /// The SQL type code of an OPAQUE.
  int opaqueType() {
    return bytes[offset] & 0xff;
  }

  /// The bytes of a STRING or OPAQUE.
  public byte[] content() {
    int start = contentStart();
    return Arrays.copyOfRange(bytes, start, start + contentLength());
  }

  int contentStart() {
    int position = lengthPosition();
    while (bytes[position] < 0) {
      position++;
    }
    return position + 1;
  }

  int contentLength() {
    int length = 0;
    for (int position = contentStart() - 1; position >= lengthPosition(); position--) {
      length = length << 7 | (bytes[position] & 0x7f);
    }
    return length;
  }

  int lengthPosition() {
    return type == JsonType.OPAQUE ? offset + 1 : offset;
  }

  /// The number of bytes, without the type code.
  public int size() {
    return switch (type) {
      case OBJECT, ARRAY -> intAt(Integer.BYTES);
      case LITERAL -> 1;
      case INTEGER, UNSIGNED, DOUBLE, DATE, DATETIME, TIMESTAMP -> Long.BYTES;
      case TIME -> Long.BYTES + Integer.BYTES;
      case STRING, OPAQUE -> contentStart() - offset + contentLength();
    };
  }

  /// The number of children of an object or array.
  public int count() {
    return intAt(0);
  }

  /// An element of an array, or the value of an object's member.
  public JsonValue child(int index) {
    int entry = valueEntry(index);
    var childType = JsonType.of(bytes[offset + entry]);
    int position = childType == JsonType.LITERAL ? entry + 1 : intAt(entry + 1);
    return new JsonValue(childType, bytes, offset + position);
  }

  int valueEntry(int index) {
    return HEADER_BYTES + (isObject() ? count() * KEY_ENTRY_BYTES : 0) + index * VALUE_ENTRY_BYTES;
  }

  /// The elements of an array, or else this value alone. The caller may change the list.
  public List<JsonValue> asElements() {
    var elements = new ArrayList<JsonValue>();
    if (!isArray()) {
      elements.add(this);
      return elements;
    }
    for (int i = 0; i < count(); i++) {
      elements.add(child(i));
    }
    return elements;
  }

  /// The members of an object. The caller may change the map.
  SortedMap<byte[], JsonValue> members() {
    var members = noMembers();
    for (int i = 0; i < count(); i++) {
      members.put(key(i), child(i));
    }
    return members;
  }

  /// An empty map that keeps its keys in the order of an object.
  public static SortedMap<byte[], JsonValue> noMembers() {
    return new TreeMap<>(Arrays::compareUnsigned);
  }

  byte[] key(int index) {
    int start = keyStart(index);
    return Arrays.copyOfRange(bytes, start, start + keyLength(index));
  }

  int keyStart(int index) {
    return offset + intAt(HEADER_BYTES + index * KEY_ENTRY_BYTES);
  }

  int keyLength(int index) {
    return intAt(HEADER_BYTES + index * KEY_ENTRY_BYTES + 2) >>> Short.SIZE;
  }

  /// The position of the member `key` in an object, or -1.
  int indexOf(byte[] key) {
    int low = 0;
    int high = count() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int start = keyStart(middle);
      int order =
          Arrays.compareUnsigned(bytes, start, start + keyLength(middle), key, 0, key.length);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  int intAt(int position) {
    return (int) INT.get(bytes, offset + position);
  }
}
