package dev.cairn.pd.service.keyspace;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import java.nio.ByteBuffer;
import java.util.List;

/// The key ranges of a keyspace, encoded as Region bounds are.
public final class KeyspaceRanges {
  private KeyspaceRanges() {}

  /// The range of the raw data, then that of the transactional data.
  public static List<KeyRange> of(int keyspace) {
    return List.of(range('r', keyspace), range('x', keyspace));
  }

  private static KeyRange range(char mode, int keyspace) {
    return new KeyRange(bound(mode, keyspace), bound(mode, keyspace + 1));
  }

  private static Key bound(char mode, int keyspace) {
    byte[] prefix = ByteBuffer.allocate(Integer.BYTES).putInt((mode << 24) + keyspace).array();
    return Key.of(MemComparable.encode(prefix));
  }
}
