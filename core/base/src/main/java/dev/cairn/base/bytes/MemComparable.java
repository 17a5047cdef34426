package dev.cairn.base.bytes;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/// The memcomparable encoding of MyRocks and TiKV, used for transactional keys. It preserves key
/// order even when a suffix follows the key.
///
/// ```
/// encoded = group{n} where n = length / 8 + 1
/// group   = 8 bytes of the key, the last group zero-padded; then 0xFF minus the padding length
/// ```
public final class MemComparable {
  private static final int GROUP = 8;
  private static final int MARKER = 0xFF;

  private MemComparable() {}

  /// The encoded form of `bytes`.
  public static byte[] encode(byte[] bytes) {
    int groups = bytes.length / GROUP + 1;
    var encoded = new byte[groups * (GROUP + 1)];
    for (int group = 0; group < groups; group++) {
      int from = group * GROUP;
      int length = Math.min(GROUP, bytes.length - from);
      int to = group * (GROUP + 1);
      System.arraycopy(bytes, from, encoded, to, length);
      encoded[to + GROUP] = (byte) (MARKER - (GROUP - length));
    }
    return encoded;
  }

  /// Whether `bytes` is a valid encoded key.
  public static boolean isEncoded(byte[] bytes) {
    return isEncoded(bytes, bytes.length);
  }

  /// Whether the first `length` bytes are a valid encoded key.
  public static boolean isEncoded(byte[] bytes, int length) {
    return isEncoded(bytes, 0, length);
  }

  /// Whether the bytes from `start` to `end` are a valid encoded key.
  public static boolean isEncoded(byte[] bytes, int start, int end) {
    int length = end - start;
    if (length <= 0 || length % (GROUP + 1) != 0) {
      return false;
    }
    int zeros = MARKER - Byte.toUnsignedInt(bytes[end - 1]);
    return zeros > 0 && zeros <= GROUP && hasValidPadding(bytes, start, end - 1, zeros);
  }

  /// Strips the suffix, such as a timestamp, that follows an encoded key. Returns `bytes` unchanged
  /// if they do not start with an encoded key.
  public static byte[] withoutWhatFollows(byte[] bytes) {
    int end = GROUP + 1;
    while (end < bytes.length && Byte.toUnsignedInt(bytes[end - 1]) == MARKER) {
      end += GROUP + 1;
    }
    if (end >= bytes.length) {
      return bytes;
    }
    byte[] prefix = Arrays.copyOf(bytes, end);
    return isEncoded(prefix) ? prefix : bytes;
  }

  /// The smallest key whose encoded form is not before `bound`, which may be any bytes.
  public static byte[] firstKeyFrom(byte[] bound) {
    var key = new ByteArrayOutputStream();
    for (int offset = 0; ; offset += GROUP + 1) {
      byte[] group = Arrays.copyOfRange(bound, offset, offset + GROUP);
      int minLength = lengthWithoutZeros(group);
      int marker = offset + GROUP < bound.length ? Byte.toUnsignedInt(bound[offset + GROUP]) : 0;
      int length = GROUP - (MARKER - marker);
      if (length < GROUP) {
        boolean hasSuffix = bound.length > offset + GROUP + 1;
        key.write(group, 0, Math.max(minLength, hasSuffix ? length + 1 : length));
        return key.toByteArray();
      }
      key.writeBytes(group);
    }
  }

  private static int lengthWithoutZeros(byte[] group) {
    int length = group.length;
    while (length > 0 && group[length - 1] == 0) {
      length--;
    }
    return length;
  }

  /// Decodes `encoded`. Throws [IllegalArgumentException] if it is not a valid encoded key.
  public static byte[] decode(byte[] encoded) {
    if (!isEncoded(encoded)) {
      throw new IllegalArgumentException("not an encoded key: " + Printable.marked(encoded));
    }
    int groups = encoded.length / (GROUP + 1);
    int zeros = MARKER - Byte.toUnsignedInt(encoded[encoded.length - 1]);
    var bytes = new byte[groups * GROUP - zeros];
    for (int group = 0; group < groups; group++) {
      int to = group * GROUP;
      System.arraycopy(encoded, group * (GROUP + 1), bytes, to, Math.min(GROUP, bytes.length - to));
    }
    return bytes;
  }

  /// Decodes the valid encoded key from `start` to `end` over itself, and returns its new end.
  public static int decodeInPlace(byte[] bytes, int start, int end) {
    int zeros = MARKER - Byte.toUnsignedInt(bytes[end - 1]);
    int to = start + GROUP;
    for (int from = to + 1; from < end; from += GROUP + 1) {
      System.arraycopy(bytes, from, bytes, to, GROUP);
      to += GROUP;
    }
    return to - zeros;
  }

  /// Whether all groups but the last are full, and the last ends in `zeros` zero bytes.
  private static boolean hasValidPadding(byte[] encoded, int start, int last, int zeros) {
    for (int marker = start + GROUP; marker < last; marker += GROUP + 1) {
      if (Byte.toUnsignedInt(encoded[marker]) != MARKER) {
        return false;
      }
    }
    for (int zero = last - zeros; zero < last; zero++) {
      if (encoded[zero] != 0) {
        return false;
      }
    }
    return true;
  }
}
