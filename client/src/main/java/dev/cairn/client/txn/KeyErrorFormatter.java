package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import kvproto.kvrpcpb.KeyError;

/// Formats key errors as readable messages.
final class KeyErrorFormatter {
  private KeyErrorFormatter() {}

  static String format(KeyError error) {
    if (error.hasConflict()) {
      return "write conflict on key "
          + formatKey(error.getConflict().getKey())
          + " with a newer commit";
    }
    if (error.hasTxnLockNotFound()) {
      return "lock on key "
          + formatKey(error.getTxnLockNotFound().getKey())
          + " not found: it expired and the transaction was rolled back";
    }
    if (error.hasDeadlock()) {
      return "deadlock on key " + formatKey(error.getDeadlock().getDeadlockKey());
    }
    if (error.hasLocked()) {
      return "another transaction holds the lock on key " + formatKey(error.getLocked().getKey());
    }
    if (!error.getAbort().isEmpty()) {
      return error.getAbort();
    }
    return error.getRetryable().isEmpty() ? error.toString() : error.getRetryable();
  }

  static String formatKey(ByteString key) {
    return Key.of(key.toByteArray()).toString();
  }
}
