package dev.cairn.client.routing;

import com.google.protobuf.ByteString;

/// Computes the key range that a prefix covers.
public final class PrefixRange {
  private PrefixRange() {}

  /// The first key after all keys that begin with `prefix`; empty if there is none.
  public static ByteString end(ByteString prefix) {
    var bytes = prefix.toByteArray();
    for (int last = bytes.length - 1; last >= 0; last--) {
      if (bytes[last] != (byte) 0xff) {
        bytes[last]++;
        return ByteString.copyFrom(bytes, 0, last + 1);
      }
    }
    return ByteString.EMPTY;
  }
}
