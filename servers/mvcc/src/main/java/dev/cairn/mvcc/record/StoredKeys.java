package dev.cairn.mvcc.record;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Encodes and decodes transactional keys for the engine.
///
/// ```
/// stored key = the client's key, memory-comparable
/// version    = stored key, timestamp(8) inverted     so that newer ones come first
/// ```
public final class StoredKeys {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private StoredKeys() {}

  /// The stored form of a client's key.
  public static Key of(byte[] clientKey) {
    return Key.of(MemComparable.encode(clientKey));
  }

  /// Decodes a stored key. Throws [RecordException] if it is malformed.
  public static byte[] clientKey(Key stored) {
    try {
      return MemComparable.decode(stored.bytes());
    } catch (IllegalArgumentException malformed) {
      throw new RecordException(
          "key " + Printable.marked(stored.bytes()) + " is not in the transactional encoding",
          malformed);
    }
  }

  /// The version of a key at `timestamp`.
  public static byte[] version(Key stored, long timestamp) {
    return ByteBuffer.allocate(stored.length() + Long.BYTES)
        .put(stored.bytes())
        .putLong(~timestamp)
        .array();
  }

  /// The timestamp of a version.
  public static long timestamp(byte[] version) {
    return timestampAt(version, lengthOfKey(version));
  }

  /// The timestamp of a version whose key ends at `offset`.
  public static long timestampAt(byte[] bytes, int offset) {
    return ~(long) LONGS.get(bytes, offset);
  }

  /// The key of a version.
  public static Key key(byte[] version) {
    return Key.of(Arrays.copyOf(version, lengthOfKey(version)));
  }

  /// Whether this is a version of `stored`.
  public static boolean isVersionOf(byte[] version, Key stored) {
    int length = stored.length();
    return version.length == length + Long.BYTES
        && Arrays.equals(version, 0, length, stored.bytes(), 0, length);
  }

  private static int lengthOfKey(byte[] version) {
    if (version.length < Long.BYTES) {
      throw new RecordException("key " + Printable.marked(version) + " has no timestamp");
    }
    return version.length - Long.BYTES;
  }
}
