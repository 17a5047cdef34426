package dev.cairn.cdc;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.ApplyObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Carries one Region's applied writes, and snapshots between them, from its apply worker to the
/// feed's loop. If a write exceeds the quota, the queue closes. Thread-safe.
final class AppliedQueue {
  private static final int MUTATION_BYTES = 80;

  private final BufferQuota quota;
  private final PairClassifier classifier;
  private final Queue<Bypass> dropped = new ConcurrentLinkedQueue<>();
  private List<Item> items = new ArrayList<>();
  private volatile State state = State.OPEN;

  enum State {
    OPEN,
    OVERFLOWED,
    CLOSED
  }

  sealed interface Item {}

  record Write(List<Mutation> mutations, long bytes) implements Item {}

  /// The data after all earlier items, for a subscription that starts here.
  record Start(FeedSubscription subscription, Snapshot snapshot) implements Item {}

  AppliedQueue(BufferQuota quota, PairClassifier classifier) {
    this.classifier = classifier;
    this.quota = quota;
  }

  State state() {
    return state;
  }

  /// An observer that adds a [Start], and with `addsWrites` all later writes.
  ApplyObserver observer(FeedSubscription subscription, boolean addsWrites) {
    return new Observer(subscription, addsWrites);
  }

  private final class Observer implements ApplyObserver {
    private final FeedSubscription subscription;
    private final boolean addsWrites;

    Observer(FeedSubscription subscription, boolean addsWrites) {
      this.subscription = subscription;
      this.addsWrites = addsWrites;
    }

    @Override
    public void onStart(RegionView view, long appliedIndex, Snapshot snapshot) {
      add(new Start(subscription, snapshot));
    }

    @Override
    public void onRejected() {
      close(State.CLOSED);
    }

    @Override
    public void onEntry(long index, List<List<Mutation>> writes, Reads reads) {
      writes.forEach(AppliedQueue.this::addWrite);
    }

    @Override
    public boolean isActive() {
      return addsWrites && state == State.OPEN;
    }
  }

  private void addWrite(List<Mutation> write) {
    long bytes = 0;
    boolean isTransactional = false;
    for (var mutation : write) {
      isTransactional |= family(mutation) != ColumnFamily.DEFAULT;
      bytes +=
          MUTATION_BYTES
              + switch (mutation) {
                case Mutation.Put(_, var key, var value) -> (long) key.length + value.length;
                case Mutation.Delete(_, var key) -> key.length;
                case Mutation.DeleteRange(_, var start, var end) ->
                    (long) start.length + end.length;
              };
    }
    if (!isTransactional) {
      return;
    }
    if (quota.tryAcquire(bytes)) {
      add(new Write(write, bytes));
    } else {
      discard(new Write(write, 0));
      close(State.OVERFLOWED);
    }
  }

  private static ColumnFamily family(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Put put -> put.family();
      case Mutation.Delete delete -> delete.family();
      case Mutation.DeleteRange range -> range.family();
    };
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
