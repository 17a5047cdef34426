package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;

/// Converts between client keys and the memcomparable keys of Region boundaries.
final class StoredKeys {
  private StoredKeys() {}

  static Key of(ByteString clientKey) {
    return Key.of(MemComparable.encode(clientKey.toByteArray()));
  }

  /// The first client key whose stored form is at or after `bound`. The bound need not be a valid
  /// stored key: with RawKV data a Region can end anywhere.
  static ByteString firstFrom(Key bound) {
    return ByteString.copyFrom(MemComparable.firstKeyFrom(bound.bytes()));
  }
}
