package dev.cairn.pd.service.safepoint;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import java.nio.ByteBuffer;

/// The keys that share a pair of safe points: a keyspace with keyspace-level GC, or all the rest.
///
/// @param keyspace the keyspace id; for [#CLUSTER], upstream's null keyspace id
public record GcScope(int keyspace) {
  /// Every key outside the keyspaces with keyspace-level GC.
  public static final GcScope CLUSTER = new GcScope(-1);

  private static final int ID_MASK = 0xff_ffff;
  private static final byte TXN_MODE = 'x';

  /// As upstream, an id that does not fit three bytes means the null keyspace.
  static GcScope of(int keyspace) {
    return (keyspace & ~ID_MASK) == 0 ? new GcScope(keyspace) : CLUSTER;
  }

  /// The scope that a key has if its keyspace uses keyspace-level GC.
  static GcScope ofPrefix(byte[] userKey) {
    return userKey.length >= Integer.BYTES && userKey[0] == TXN_MODE
        ? new GcScope(ByteBuffer.wrap(userKey).getInt() & ID_MASK)
        : CLUSTER;
  }

  /// Whether this is [#CLUSTER].
  public boolean isCluster() {
    return equals(CLUSTER);
  }

  /// A range that contains all its keys, encoded like Region bounds.
  public KeyRange range() {
    return isCluster() ? KeyRange.ALL : new KeyRange(bound(keyspace), bound(keyspace + 1));
  }

  /// Its name in logs and metrics.
  public String label() {
    return isCluster() ? "cluster" : "keyspace-" + keyspace;
  }

  private static Key bound(int keyspace) {
    var prefix = ByteBuffer.allocate(Integer.BYTES).putInt((TXN_MODE << 24) + keyspace);
    return Key.of(MemComparable.encode(prefix.array()));
  }
}
