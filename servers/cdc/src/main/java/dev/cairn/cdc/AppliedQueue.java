package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.ApplyObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Carries one Region's applied writes, and snapshots between them, from its apply worker to the
/// feed's loop. It takes only the mutations of subscribed keys, and replaces those that exceed the
/// quota by an [Overflow]. Thread-safe.
final class AppliedQueue {
  private static final int MUTATION_BYTES = 80;
  private static final int LOCK_BYTES = 112;

  private final BufferQuota quota;
  private final PairClassifier classifier;
  private final UnaryOperator<List<Mutation>> filter;
  private final Queue<Bypass> dropped = new ConcurrentLinkedQueue<>();
  private List<Item> items = new ArrayList<>();
  private volatile boolean isClosed;
  private volatile long index;

  /// Covers the ranges of all subscriptions so far; null before the first.
  private volatile @Nullable KeyRange subscribed;

  sealed interface Item {}

  /// @param replaced the locks that its keys had before
  record Write(List<Mutation> mutations, Map<Key, ChangeLock> replaced, long bytes)
      implements Item {}

  /// Stands for writes that did not fit.
  ///
  /// @param bypass the one among them, if any
  record Overflow(@Nullable Bypass bypass) implements Item {}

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

  boolean isClosed() {
    return isClosed;
  }

  /// The log index of the last entry with writes that was observed, or 0.
  long index() {
    return index;
  }

  /// An observer that adds a [Start], and with `addsWrites` all later writes. Thread: the worker's
  /// loop.
  ApplyObserver observer(FeedSubscription subscription, boolean addsWrites) {
    var before = subscribed;
    subscribed = before == null ? subscription.range() : before.span(subscription.range());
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
      close();
    }

    @Override
    public void onEntry(long index, List<List<Mutation>> writes, Reads reads) {
      for (var write : writes) {
        var mutations = subscribedPart(filter.apply(write));
        try {
          addWrite(mutations, ChangeLock.replacedBy(mutations, reads, classifier));
        } catch (RecordException | CorruptDataException _) {
          // The subscriptions may have counted that lock.
          close();
        }
      }
      AppliedQueue.this.index = index;
    }

    /// They are queued as puts to their column family.
    @Override
    public void onReceipts(List<Receipt> receipts) {
      if (subscription instanceof RawSubscription) {
        addWrite(
            receipts.stream()
                .<Mutation>map(
                    one -> new Mutation.Put(ColumnFamily.RAFT, one.key().bytes(), one.value()))
                .toList(),
            Map.of());
      }
    }

    @Override
    public boolean isActive() {
      return addsWrites && !isClosed;
    }
  }

  private List<Mutation> subscribedPart(List<Mutation> write) {
    var keys = subscribed;
    var part = new ArrayList<Mutation>();
    for (var mutation : write) {
      if (keys != null
          && switch (mutation) {
            case Mutation.Put put -> keys.contains(Key.of(put.key()));
            case Mutation.Delete delete -> keys.contains(Key.of(delete.key()));
            case Mutation.DeleteRange _ -> true;
          }) {
        part.add(mutation);
      }
    }
    return part;
  }

  private void addWrite(List<Mutation> write, Map<Key, ChangeLock> replaced) {
    if (write.isEmpty()) {
      return;
    }
    long bytes = (long) LOCK_BYTES * replaced.size();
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
      add(new Write(write, replaced, bytes));
    } else {
      add(new Overflow(droppedBypass(write)));
    }
  }

  private void add(Item item) {
    synchronized (this) {
      if (!isClosed) {
        if (!(item instanceof Overflow && !items.isEmpty() && item.equals(items.getLast()))) {
          items.add(item);
        }
        return;
      }
    }
    discard(item);
  }

  /// The caller must [#discard] each item, or take over its snapshot or quota. Check [#isClosed]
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
        discard(new Overflow(droppedBypass(write.mutations)));
      }
      case Overflow(var bypass) -> {
        if (bypass != null) {
          dropped.add(bypass);
        }
      }
      case Start start -> start.snapshot.close();
    }
  }

  private @Nullable Bypass droppedBypass(List<Mutation> write) {
    var bypass = Bypass.of(write, classifier);
    return bypass == null ? null : bypass.withLaterParts();
  }

  /// The bypasses among the writes that were discarded.
  List<Bypass> dropped() {
    return List.copyOf(dropped);
  }

  /// Synchronized, so that [#dropped] is complete after any call.
  synchronized void close() {
    isClosed = true;
    drain().forEach(this::discard);
  }
}
