package dev.cairn.coprocessor.type;

/// The representation in which values are computed.
public enum EvalType {
  /// 64 bits, signed or unsigned as the [SqlType] says. Also YEAR, and the numeric value of a BIT,
  /// ENUM or SET.
  INT,
  REAL,
  DECIMAL,
  STRING,
  /// DATE, DATETIME or TIMESTAMP; a TIMESTAMP is in the statement's time zone.
  DATETIME,
  /// TIME, in nanoseconds; the [SqlType] has the number of fractional digits.
  DURATION,
  /// Bytes: a type code, then the value in TiDB's binary JSON format.
  JSON,
  /// Bytes: the number of elements, then the 32-bit floats, all little-endian.
  VECTOR;

  /// The type's part in the name of a function signature, as in `CastIntAsTime`.
  public String signatureName() {
    return switch (this) {
      case INT -> "Int";
      case REAL -> "Real";
      case DECIMAL -> "Decimal";
      case STRING -> "String";
      case DATETIME -> "Time";
      case DURATION -> "Duration";
      case JSON -> "Json";
      case VECTOR -> "VectorFloat32";
    };
  }

  /// Whether a value is an array of bytes.
  public boolean isBytes() {
    return this == STRING || this == JSON || this == VECTOR;
  }
}
