package dev.cairn.cdc;

import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.ApplyObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/// Carries one Region's applied writes, and snapshots between them, from its apply worker to the
/// feed's loop. If a write exceeds the quota, the queue closes. Thread-safe.
final class AppliedQueue {
  private static final int MUTATION_BYTES = 80;

  private final BufferQuota quota;
  private final PairClassifier classifier;
  private final UnaryOperator<List<Mutation>> filter;
  private final Queue<Bypass> dropped = new ConcurrentLinkedQueue<>();
  private List<Item> items = new ArrayList<>();
  private volatile State state = State.OPEN;
  private volatile long index;

  enum State {
    OPEN,
    OVERFLOWED,
    CLOSED
  }

  sealed interface Item {}

  record Write(List<Mutation> mutations, long bytes) implements Item {}

  /// The data after all earlier items, for a subscription that starts here.
  ///
  /// @param index the applied index of the snapshot
  /// @param lastWriteIndex see [ApplyObserver#onLastWrite]
  record Start(
      FeedSubscription subscription,
      Snapshot snapshot,
      Region region,
      long index,
      long lastWriteIndex)
      implements Item {}

  /// @param filter returns the mutations of a write that the feed needs
  AppliedQueue(BufferQuota quota, PairClassifier classifier, UnaryOperator<List<Mutation>> filter) {
    this.filter = filter;
    this.classifier = classifier;
    this.quota = quota;
  }

  State state() {
    return state;
  }

  /// The log index of the last entry with writes that was observed, or 0.
  long index() {
    return index;
  }

  /// An observer that adds a [Start], and with `addsWrites` all later writes.
  ApplyObserver observer(FeedSubscription subscription, boolean addsWrites) {
    return new Observer(subscription, addsWrites);
  }

  private final class Observer implements ApplyObserver {
    private final FeedSubscription subscription;
    private final boolean addsWrites;
    private long lastWriteIndex;

    Observer(FeedSubscription subscription, boolean addsWrites) {
      this.subscription = subscription;
      this.addsWrites = addsWrites;
    }

    @Override
    public void onLastWrite(long index) {
      lastWriteIndex = index;
    }

    @Override
    public void onStart(RegionView view, long appliedIndex, Snapshot snapshot) {
      add(new Start(subscription, snapshot, view.region(), appliedIndex, lastWriteIndex));
    }

    @Override
    public void onRejected() {
      close(State.CLOSED);
    }

    @Override
    public void onEntry(long index, List<List<Mutation>> writes, Reads reads) {
      writes.forEach(write -> addWrite(filter.apply(write)));
      AppliedQueue.this.index = index;
    }

    @Override
    public boolean isActive() {
      return addsWrites && state == State.OPEN;
    }
  }

  private void addWrite(List<Mutation> write) {
    if (write.isEmpty()) {
      return;
    }
    long bytes = 0;
    for (var mutation : write) {

      bytes +=
          MUTATION_BYTES
              + switch (mutation) {
                case Mutation.Put(_, var key, var value) -> (long) key.length + value.length;
                case Mutation.Delete(_, var key) -> key.length;
                case Mutation.DeleteRange(_, var start, var end) ->
                    (long) start.length + end.length;
              };
    }

    if (quota.tryAcquire(bytes)) {
      add(new Write(write, bytes));
    } else {
      discard(new Write(write, 0));
      close(State.OVERFLOWED);
    }
  }

  private void add(Item item) {
    synchronized (this) {
      if (state == State.OPEN) {
        items.add(item);
        return;
      }
    }
    discard(item);
  }

  /// The caller must [#discard] each item, or take over its snapshot or quota. Check [#state]
  /// afterwards.
  synchronized List<Item> drain() {
    var drained = items;
    items = new ArrayList<>();
    return drained;
  }

  void discard(Item item) {
    switch (item) {
      case Write write -> {
        quota.release(write.bytes);
        var bypass = Bypass.of(write.mutations, classifier);
        if (bypass != null) {
          dropped.add(bypass.withLaterParts());
        }
      }
      case Start start -> start.snapshot.close();
    }
  }

  /// The bypasses among the writes that were discarded.
  List<Bypass> dropped() {
    return List.copyOf(dropped);
  }

  /// Synchronized, so that [#dropped] is complete after any call.
  synchronized void close(State reason) {
    state = reason;
    drain().forEach(this::discard);
  }
}
