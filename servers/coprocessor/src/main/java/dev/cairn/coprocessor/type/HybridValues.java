package dev.cairn.coprocessor.type;

import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/// The string forms of BIT, ENUM and SET values.
public final class HybridValues {
  private HybridValues() {}

  /// The big-endian bytes of a BIT, the member of an ENUM or the comma-separated members of a SET.
  public static byte[] toBytes(SqlType type, long value) {
    return switch (type.code()) {
      case BIT -> bits(type, value);
      case ENUM -> member(type, value).getBytes(StandardCharsets.UTF_8);
      default -> members(type, value).getBytes(StandardCharsets.UTF_8);
    };
  }

  private static byte[] bits(SqlType type, long value) {
    int width = type.length() > 0 ? type.length() : Long.SIZE - Long.numberOfLeadingZeros(value);
    var bytes = new byte[Math.clamp((width + 7L) / 8, 1, Long.BYTES)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (value >>> (8 * (bytes.length - 1 - i)));
    }
    return bytes;
  }

  /// Members count from 1. MySQL stores 0 for an invalid value.
  private static String member(SqlType type, long value) {
    return value >= 1 && value <= type.elements().size()
        ? type.elements().get((int) value - 1)
        : "";
  }

  private static String members(SqlType type, long value) {
    var names = new StringJoiner(",");
    for (int i = 0; i < Math.min(Long.SIZE, type.elements().size()); i++) {
      if ((value >>> i & 1) != 0) {
        names.add(type.elements().get(i));
      }
    }
    return names.toString();
  }
}
