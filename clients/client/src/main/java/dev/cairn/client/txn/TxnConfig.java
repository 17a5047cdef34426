package dev.cairn.client.txn;

import java.time.Duration;

/// Configuration of a transaction client.
///
/// @param timeout how long a call retries before it fails
/// @param lockTtl the lock TTL, counted from the transaction's last heartbeat
/// @param asyncCommitKeysMax the most keys for which async commit is used; 0 disables it
/// @param onePhase whether to use 1PC when all keys are in one Region
/// @param linearizable whether commits are linearizable: the commit ts exceeds that of every
///   transaction that finished earlier, even on other keys. Costs one request to PD
public record TxnConfig(
    Duration timeout,
    Duration lockTtl,
    int asyncCommitKeysMax,
    boolean onePhase,
    boolean linearizable) {
  /// A 20 s timeout and 3 s lock TTL, with async commit up to 256 keys, 1PC and linearizability.
  public static final TxnConfig DEFAULT =
      new TxnConfig(Duration.ofSeconds(20), Duration.ofSeconds(3), 256, true, true);

  /// Returns a copy with another timeout.
  public TxnConfig withTimeout(Duration timeout) {
    return new TxnConfig(timeout, lockTtl, asyncCommitKeysMax, onePhase, linearizable);
  }

  /// Returns a copy that always uses 2PC.
  public TxnConfig withTwoPhaseCommit() {
    return new TxnConfig(timeout, lockTtl, 0, false, linearizable);
  }
}
