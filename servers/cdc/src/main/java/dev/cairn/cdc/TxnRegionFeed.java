package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.cdcpb.Event.Row;

/// Serves the subscriptions to a Region's transactional keys. It resolves with the in-memory locks
/// from before a round's writes, and the stored locks that these writes leave.
///
/// Thread: the worker's loop.
final class TxnRegionFeed extends RegionFeed<TxnSubscription> {
  private static final int LOCK_CHECK_ROUNDS = 50;

  private final PairClassifier classifier;
  private final LockTable locks;
  private boolean hasLoadedLocks;
  private long rounds;

  TxnRegionFeed(FeedContext context, RegionView view, Listener listener) {
    super(context, view, listener, TxnRegionFeed::ifTransactional);
    this.classifier = context.classifier();
    this.locks = new LockTable(context.observed());
  }

  private static List<Mutation> ifTransactional(List<Mutation> write) {
    for (var mutation : write) {
      if (mutation.family() != ColumnFamily.DEFAULT) {
        return write;
      }
    }
    return List.of();
  }

  @Override
  Consumer<TxnSubscription> prepareRound(Round round, long appliedIndex) {
    var memoryLocks = round.locks().readMemoryLocks(view().region().range());
    return subscription -> subscription.finishRound(view(), memoryLocks, locks);
  }

  @Override
  void onSnapshot(Snapshot snapshot) {
    if (!hasLoadedLocks) {
      locks.load(snapshot, view().region().range(), classifier);
      hasLoadedLocks = true;
    }
  }

  @Override
  void process(List<Mutation> write, List<TxnSubscription> subscriptions) {
    var bypass = Bypass.of(write, classifier);
    if (bypass != null) {
      subscriptions.forEach(subscription -> subscription.onBypass(bypass));
    }
    if (bypass != null && bypass.isDeletion()) {
      // It also deletes locks, so the remaining subscriptions start again.
      close(FeedErrors.notFound(id()));
    } else {
      WriteDecoder.Listener rows = (key, row) -> onRow(key, row, subscriptions);
      new WriteDecoder(locks, classifier, new RowReader(view().reads(), /* isLive= */ true), rows)
          .decode(write);
    }
  }

  private void onRow(Key key, Supplier<Row> source, List<TxnSubscription> subscriptions) {
    Row row = null;
    for (var subscription : subscriptions) {
      if (subscription.observes(key)) {
        row = row == null ? source.get() : row;
        subscription.addLive(row, view());
      }
    }
  }

  @Override
  void afterWrites() {
    if (++rounds % LOCK_CHECK_ROUNDS == 0 && locks.hasVanishedLock(view().reads())) {
      close(FeedErrors.notFound(id()));
    }
  }

  @Override
  void onClosed(List<Bypass> dropped) {
    locks.close();
    subscriptions().forEach(subscription -> dropped.forEach(subscription::onBypass));
  }
}
