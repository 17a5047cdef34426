package dev.cairn.store.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.Arrays;

/// Maps client keys to engine keys by adding the prefix `z`, so that they can share column families
/// with local keys.
public final class DataKeys {
  /// The prefix of every data key.
  public static final byte PREFIX = ColumnFamily.DATA_PREFIX;

  private static final Key END = Key.of(new byte[] {PREFIX + 1});

  private DataKeys() {}

  /// Converts a client key to an engine key.
  public static byte[] encode(byte[] key) {
    byte[] encoded = new byte[key.length + 1];
    encoded[0] = PREFIX;
    System.arraycopy(key, 0, encoded, 1, key.length);
    return encoded;
  }

  /// Converts an engine key to a client key.
  public static byte[] decode(byte[] encoded) {
    return Arrays.copyOfRange(encoded, 1, encoded.length);
  }

  /// The client keys whose engine keys are in `range`.
  public static KeyRange decode(KeyRange range) {
    return new KeyRange(decodeBound(range.start()), decodeBound(range.end()));
  }

  private static Key decodeBound(Key bound) {
    byte[] bytes = bound.bytes();
    return bytes.length > 0 && bytes[0] == PREFIX ? Key.of(decode(bytes)) : Key.EMPTY;
  }

  /// Converts a client range, whose empty end is unbounded, to an engine range.
  public static KeyRange encode(KeyRange range) {
    return new KeyRange(
        Key.of(encode(range.start().bytes())),
        range.end().isEmpty() ? END : Key.of(encode(range.end().bytes())));
  }
}
