package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import java.util.Collection;

/// Chooses the primary key of a transaction. Stores accept the empty key only as a secondary key.
final class PrimaryKeys {
  /// Each lock has a copy of the primary key. Up to these sizes, that costs little.
  private static final int SHORT_KEY_BYTES = 64;

  private static final long COPIES_BYTES_MAX = 64 << 10;

  private PrimaryKeys() {}

  /// The first key that is not empty and is cheap to copy, or else the shortest. Throws
  /// [RejectedException] if there is none.
  static ByteString choose(Collection<ByteString> keys) {
    ByteString shortest = null;
    for (var key : keys) {
      if (key.isEmpty()) {
        continue;
      }
      if (key.size() <= SHORT_KEY_BYTES || (long) key.size() * keys.size() <= COPIES_BYTES_MAX) {
        return key;
      }
      shortest = shortest == null || key.size() < shortest.size() ? key : shortest;
    }
    if (shortest != null) {
      return shortest;
    }
    throw new RejectedException(
        "the empty key cannot be the only key that a transaction writes, or the first that it"
            + " locks, because it cannot be the primary key; lock or write another key first",
        null);
  }
}
