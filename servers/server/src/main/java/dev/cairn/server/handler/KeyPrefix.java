package dev.cairn.server.handler;

import com.google.protobuf.ByteString;

/// Computes with key prefixes: the mode byte and, in API V2, the keyspace id.
public final class KeyPrefix {
  /// The length of mode plus keyspace id in API V2 raw and transactional keys.
  public static final int KEYSPACE_BYTES = 4;

  private KeyPrefix() {}

  /// Whether all keys from `low` (inclusive) to `high` (exclusive) begin with the same `length`
  /// bytes.
  public static boolean isShared(ByteString low, ByteString high, int length) {
    if (low.size() < length || high.size() < length) {
      return false;
    }
    long lowPrefix = prefixAsLong(low, length);
    long highPrefix = prefixAsLong(high, length);
    return highPrefix == lowPrefix || (high.size() == length && highPrefix == lowPrefix + 1);
  }

  /// The first key after all keys that share the first `length` bytes of `key`.
  public static byte[] after(ByteString key, int length) {
    byte[] next = key.substring(0, length).toByteArray();
    int last = length - 1;
    while (last > 0 && next[last] == (byte) 0xff) {
      next[last] = 0;
      last--;
    }
    next[last]++;
    return next;
  }

  private static long prefixAsLong(ByteString key, int length) {
    long number = 0;
    for (int i = 0; i < length; i++) {
      number = number << Byte.SIZE | (key.byteAt(i) & 0xff);
    }
    return number;
  }
}
