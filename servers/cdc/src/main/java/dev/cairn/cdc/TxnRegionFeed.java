package dev.cairn.cdc;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import java.util.List;
import java.util.function.Consumer;
import kvproto.cdcpb.Event.Row;

/// Serves the subscriptions to a Region's transactional keys. It resolves with the in-memory locks
/// from before a round's writes, and the stored locks that these writes leave.
///
/// Thread: the worker's loop.
final class TxnRegionFeed extends RegionFeed<TxnSubscription> {
  private final PairClassifier classifier;

  TxnRegionFeed(FeedContext context, RegionView view, Listener listener) {
    super(context, view, listener, TxnRegionFeed::ifTransactional);
    this.classifier = context.classifier();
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
    return subscription -> subscription.finishRound(view(), memoryLocks);
  }

  @Override
  void process(AppliedQueue.Write write, List<TxnSubscription> subscriptions) {
    var bypass = Bypass.of(write.mutations(), classifier);
    if (bypass != null) {
      subscriptions.forEach(subscription -> subscription.onBypass(bypass));
    }
    if (write.mutations().stream().anyMatch(TxnRegionFeed::deletesRange)) {
      // It deletes locks without rows, so the remaining subscriptions start again.
      close(FeedErrors.notFound(id()));
    } else {
      var reader = new RowReader(view().reads(), /* isLive= */ true);
      new WriteDecoder(write.replaced(), classifier, reader, change -> pass(change, subscriptions))
          .decode(write.mutations());
    }
  }

  private static boolean deletesRange(Mutation mutation) {
    return mutation instanceof Mutation.DeleteRange && mutation.family() != ColumnFamily.DEFAULT;
  }

  private void pass(WriteDecoder.Change change, List<TxnSubscription> subscriptions) {
    Row row = null;
    for (var subscription : subscriptions) {
      if (subscription.observes(change.key())) {
        row = row == null ? change.row().get() : row;
        subscription.countLocks(change.before(), change.after());
        subscription.addLive(row, view());
      }
    }
  }

  @Override
  void onDropped(Bypass bypass) {
    subscriptions().forEach(subscription -> subscription.onBypass(bypass));
  }
}
