package dev.cairn.server.handler;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import java.util.function.Function;

/// Tells in which keyspaces of an API V2 store a request changes keys. The keyspace in a request's
/// context is only the client's claim and is ignored.
public interface WrittenKeys {
  boolean touches(int keyspace);

  /// A key, or the start of a range that is valid only within one keyspace. It may be encoded,
  /// since the encoding leaves the first eight bytes unchanged.
  static WrittenKeys of(ByteString key) {
    return keyspace -> new KeyScope(id -> id == keyspace).key(key);
  }

  /// The keys of `items`.
  static <T> WrittenKeys of(List<T> items, Function<T, ByteString> key) {
    return keyspace -> items.stream().map(key).anyMatch(new KeyScope(id -> id == keyspace)::key);
  }

  /// Any range of stored keys. An empty `end` is unbounded.
  static WrittenKeys between(ByteString start, ByteString end) {
    return keyspace -> overlaps(start, end, 'r', keyspace) || overlaps(start, end, 'x', keyspace);
  }

  private static boolean overlaps(ByteString start, ByteString end, char mode, int keyspace) {
    byte[] prefix = {(byte) mode, (byte) (keyspace >> 16), (byte) (keyspace >> 8), (byte) keyspace};
    byte[] next = KeyPrefix.after(ByteString.copyFrom(prefix), KeyPrefix.KEYSPACE_BYTES);
    return Key.of(start.toByteArray()).compareTo(StoredKeys.of(next)) < 0
        && (end.isEmpty() || Key.of(end.toByteArray()).compareTo(StoredKeys.of(prefix)) > 0);
  }
}
