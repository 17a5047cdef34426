package dev.cairn.rpc.txn;

import dev.cairn.base.tso.Timestamps;
import java.time.Duration;

/// The status of a lock's transaction.
public sealed interface TxnStatus {
  /// The transaction has finished, so its lock can be removed.
  ///
  /// @param commitTs 0 if it was rolled back
  record Decided(long commitTs) implements TxnStatus {
    /// Whether a read at `readTs` sees the transaction's writes.
    public boolean isVisibleAt(long readTs) {
      return commitTs != 0 && !Timestamps.isAfter(commitTs, readTs);
    }
  }

  /// The transaction is alive but will commit after the read ts.
  record Bypassable() implements TxnStatus {}

  /// The transaction is alive for at least this long. Zero means that it has expired, but that the
  /// caller may not roll it back.
  record Alive(Duration remainingTtl) implements TxnStatus {}
}
