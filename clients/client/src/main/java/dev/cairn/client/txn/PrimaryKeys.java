package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import java.util.Collection;

/// Chooses the primary key of a transaction. Stores accept the empty key only as a secondary key.
final class PrimaryKeys {
  private PrimaryKeys() {}

  /// The first key that is not empty. Throws [RejectedException] if there is none.
  static ByteString choose(Collection<ByteString> keys) {
    for (var key : keys) {
      if (!key.isEmpty()) {
        return key;
      }
    }
    throw new RejectedException(
        "the empty key cannot be the only key that a transaction writes, or the first that it"
            + " locks, because it cannot be the primary key; lock or write another key first",
        null);
  }
}
