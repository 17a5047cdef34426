package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Serves the subscriptions to a Region's raw keys. A write is observed before it is acknowledged,
/// so a round has all that were acknowledged before its timestamp, and resolves to that.
///
/// Thread: the worker's loop.
final class RawRegionFeed extends RegionFeed<RawSubscription> {
  private final RawEncoder encoder;

  RawRegionFeed(FeedContext context, RegionView view, Listener listener) {
    super(context, view, listener, write -> rawMutations(write, context.classifier()));
    this.encoder = new RawEncoder(context.classifier().format());
  }

  private static List<Mutation> rawMutations(List<Mutation> write, PairClassifier classifier) {
    var isRaw = classifier.rawIn(write);
    var raw = new ArrayList<Mutation>();
    for (var mutation : write) {
      if (mutation.family() == ColumnFamily.DEFAULT && isRaw.test(mutation)) {
        raw.add(mutation);
      }
    }
    return raw;
  }

  @Override
  Consumer<RawSubscription> prepareRound(Round round, long appliedIndex) {
    return subscription -> subscription.finishRound(view(), appliedIndex, round.now());
  }

  @Override
  void process(AppliedQueue.Write write, List<RawSubscription> subscriptions) {
    for (var mutation : write.mutations()) {
      if (mutation instanceof Mutation.Put(var family, var key, var value)
          && family == ColumnFamily.RAFT) {
        var receipt = new Receipt(Key.of(key), value);
        subscriptions.forEach(subscription -> subscription.addReceipt(receipt, view()));
        continue;
      }
      var raw = encoder.write(mutation);
      if (raw != null) {
        subscriptions.forEach(subscription -> subscription.addLive(raw, view()));
      }
    }
  }
}
