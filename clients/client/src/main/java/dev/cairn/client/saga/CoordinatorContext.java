package dev.cairn.client.saga;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.Transactions;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.saga.internal.RunStore;
import java.time.Duration;

/// What the runs of one coordinator share.
record CoordinatorContext(
    Transactions txn,
    RunStore store,
    Barrier barrier,
    StepResults results,
    Duration lease,
    RetryPolicy retryPolicy) {
  /// The time by PD's clock.
  long nowMillis() {
    return Timestamps.physicalMillis(txn.timestamp());
  }
}
