package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import java.util.Map;

/// The outcome of acquiring pessimistic locks.
public sealed interface LockOutcome {
  /// The locks are held until the transaction ends.
  ///
  /// @param values the keys' latest values, which may be newer than the transaction's snapshot;
  ///   keys that do not exist are omitted
  record Locked(Map<ByteString, ByteString> values) implements LockOutcome {
    public Locked {
      values = Map.copyOf(values);
    }
  }

  /// Locking failed, for example on a timeout or deadlock. Roll back so that others can proceed.
  record Refused(String why) implements LockOutcome {}
}
