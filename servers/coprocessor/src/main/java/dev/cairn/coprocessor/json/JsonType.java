package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.context.RequestException;
import org.jspecify.annotations.Nullable;

/// The type codes of binary JSON.
public enum JsonType {
  OBJECT(0x01),
  ARRAY(0x03),
  /// `null`, `true` or `false`.
  LITERAL(0x04),
  INTEGER(0x09),
  UNSIGNED(0x0a),
  DOUBLE(0x0b),
  STRING(0x0c),
  /// The bytes of another SQL type, such as BLOB.
  OPAQUE(0x0d),
  DATE(0x0e),
  DATETIME(0x0f),
  TIMESTAMP(0x10),
  TIME(0x11);

  private static final @Nullable JsonType[] BY_CODE = byCode();

  final byte code;

  JsonType(int code) {
    this.code = (byte) code;
  }

  static JsonType of(byte code) {
    var type = BY_CODE[code & 0xff];
    if (type == null) {
      throw RequestException.undecodable("JSON value with unknown type code " + (code & 0xff));
    }
    return type;
  }

  private static @Nullable JsonType[] byCode() {
    var types = new @Nullable JsonType[256];
    for (var type : values()) {
      types[type.code] = type;
    }
    return types;
  }
}
