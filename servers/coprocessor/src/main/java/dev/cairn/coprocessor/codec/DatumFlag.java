package dev.cairn.coprocessor.codec;

/// The first byte of a datum, which says how its value is encoded.
///
/// ```
/// NULL                     nothing
/// BYTES                    groups of 8 bytes, each followed by 255 minus its padding
/// COMPACT_BYTES            length:varint bytes
/// INT, DURATION            8 bytes, big-endian, with the sign bit inverted
/// UINT                     8 bytes, big-endian
/// FLOAT                    8 bytes, big-endian; the sign bit inverted, or all bits if negative
/// DECIMAL                  precision:u8 scale:u8 digits
/// VARINT, UVARINT          base 128, least significant group first; zigzag if signed
/// JSON, VECTOR             as in a column
/// ```
final class DatumFlag {
  static final int NULL = 0;
  static final int BYTES = 1;
  static final int COMPACT_BYTES = 2;
  static final int INT = 3;
  static final int UINT = 4;
  static final int FLOAT = 5;
  static final int DECIMAL = 6;
  static final int DURATION = 7;
  static final int VARINT = 8;
  static final int UVARINT = 9;
  static final int JSON = 10;
  static final int VECTOR = 20;

  private DatumFlag() {}
}
