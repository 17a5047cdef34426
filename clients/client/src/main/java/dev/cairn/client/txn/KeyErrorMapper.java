package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.Remedies;
import kvproto.kvrpcpb.KeyError;

/// Converts key errors to exceptions with readable messages.
final class KeyErrorMapper {
  private KeyErrorMapper() {}

  /// The exception for a write or lock request that failed with `error`.
  static CairnException toException(KeyError error) {
    if (error.hasDeadlock()) {
      return new DeadlockException(format(error), null);
    }
    boolean isConflict =
        error.hasConflict()
            || error.hasTxnLockNotFound()
            || error.hasLocked()
            || !error.getRetryable().isEmpty()
            || error.getAbort().contains("PessimisticLockNotFound")
            || error.getAbort().contains("PessimisticLockRolledBack");
    return isConflict
        ? new ConflictException(format(error), null)
        : new RejectedException(format(error), null);
  }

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
      return Remedies.appendTo(error.getAbort());
    }
    return error.getRetryable().isEmpty() ? error.toString() : error.getRetryable();
  }

  static String formatKey(ByteString key) {
    return Key.of(key.toByteArray()).toString();
  }
}
