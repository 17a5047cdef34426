package dev.cairn.cdc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.store.Store;
import dev.cairn.store.flow.BufferQuota;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// What the parts of one [FeedWorker] share.
///
/// @param observed limits unprocessed writes
/// @param lastTimestamp the latest one from PD; 0 if there is none
/// @param clusterTime decides which raw pairs have expired
record FeedContext(
    Store store,
    PairClassifier classifier,
    ConcurrencyManager locks,
    FeedLimits limits,
    BufferQuota observed,
    LongSupplier lastTimestamp,
    Clock clock,
    Clock clusterTime,
    Loop loop) {

  /// Calls `callback` on the loop; at once if the leader has a lease.
  void readAsLeader(long region, Epoch epoch, Consumer<ReadOutcome> callback) {
    store.read(
        new RegionContext(region, store.id(), 0, epoch, 0, false),
        outcome -> {
          if (loop.inLoop()) {
            callback.accept(outcome);
          } else {
            loop.execute(() -> callback.accept(outcome));
          }
        });
  }
}
