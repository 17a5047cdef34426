package dev.cairn.coprocessor.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Reads numbers of a fixed width. The caller checks the bounds.
final class FixedWidth {
  private static final VarHandle BIG_64 = view(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LITTLE_64 = view(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LITTLE_32 = view(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LITTLE_16 = view(short[].class, ByteOrder.LITTLE_ENDIAN);

  private FixedWidth() {}

  private static VarHandle view(Class<?> type, ByteOrder order) {
    return MethodHandles.byteArrayViewVarHandle(type, order);
  }

  static long big64(byte[] bytes, int offset) {
    return (long) BIG_64.get(bytes, offset);
  }

  static void putBig64(byte[] bytes, int offset, long value) {
    BIG_64.set(bytes, offset, value);
  }

  static long little64(byte[] bytes, int offset) {
    return (long) LITTLE_64.get(bytes, offset);
  }

  static int little32(byte[] bytes, int offset) {
    return (int) LITTLE_32.get(bytes, offset);
  }

  static short little16(byte[] bytes, int offset) {
    return (short) LITTLE_16.get(bytes, offset);
  }

  static long comparableInt(byte[] bytes, int offset) {
    return big64(bytes, offset) ^ Long.MIN_VALUE;
  }

  static double comparableFloat(byte[] bytes, int offset) {
    long bits = big64(bytes, offset);
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }
}
