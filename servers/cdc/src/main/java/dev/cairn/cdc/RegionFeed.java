package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kvproto.cdcpb.Error;
import kvproto.cdcpb.Event.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves all subscriptions to one Region, for one term and one epoch version. Each round:
///
/// 1. reads as the leader, after a [ResolvedTsRound] has begun;
/// 2. notes the in-memory locks, and then takes the writes that were applied;
/// 3. reads as the leader again, since a follower's old values could be stale;
/// 4. sends the rows, and resolves with the stored locks that these writes leave.
///
/// Thread: the worker's loop.
final class RegionFeed implements WriteDecoder.Listener {
  private static final Logger log = LoggerFactory.getLogger(RegionFeed.class);
  private static final long ROUND_NANOS_MAX = 10_000_000_000L;
  private static final int LOCK_CHECK_ROUNDS = 50;

  private final FeedContext context;
  private final RegionView view;
  private final AppliedQueue applied;
  private final LockTable locks;
  private final List<FeedSubscription> subscriptions = new ArrayList<>();
  private final ArrayDeque<AppliedQueue.Item> taken = new ArrayDeque<>();
  private final Listener listener;
  private boolean isObserving;
  private boolean hasLoadedLocks;
  private boolean isInRound;
  private boolean isClosed;
  private long roundStartNanos;
  private long rounds;

  interface Listener {
    /// Takes over the snapshot from which a subscription starts.
    void onSnapshot(FeedSubscription subscription, Snapshot snapshot);

    void onResolved();
  }

  /// @param view granted to the leader
  RegionFeed(FeedContext context, RegionView view, Listener listener) {
    this.context = context;
    this.view = view;
    this.listener = listener;
    this.applied = new AppliedQueue(context.observed(), context.classifier());
    this.locks = new LockTable(context.observed());
  }

  RegionView view() {
    return view;
  }

  boolean isClosed() {
    return isClosed;
  }

  Stream<FeedSubscription> subscriptions() {
    return subscriptions.stream().filter(one -> !one.hasEnded());
  }

  void add(FeedSubscription subscription) {
    subscriptions.add(subscription);
  }

  void requestSnapshot(FeedSubscription subscription) {
    context.store().observe(id(), applied.observer(subscription, !isObserving));
    isObserving = true;
  }

  void startRound(ResolvedTsRound round) {
    subscriptions.removeIf(FeedSubscription::hasEnded);
    long nanos = context.clock().monotonicNanos();
    if (subscriptions.isEmpty() || (isInRound && nanos - roundStartNanos > ROUND_NANOS_MAX)) {
      close(FeedErrors.notFound(id()));
    } else if (!isInRound) {
      isInRound = true;
      roundStartNanos = nanos;
      asLeader(() -> takeWrites(round));
    }
  }

  /// Closes the feed unless this store still leads the Region in the same term and epoch version.
  void confirmLeadership() {
    asLeader(() -> {});
  }

  private void asLeader(Runnable next) {
    context.readAsLeader(
        id(),
        view.region().epoch(),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> close(FeedErrors.of(id(), error));
            case ReadOutcome.Granted(var current) -> {
              closeUnlessCurrent(current);
              if (!isClosed) {
                next.run();
              }
            }
          }
        });
  }

  void closeUnlessCurrent(RegionView current) {
    if (current.region().epoch().version() != view.region().epoch().version()) {
      close(FeedErrors.of(id(), new RegionError.EpochNotMatch(List.of(current.region()))));
    } else if (current.term() != view.term()
        || view.confirm() != null
        || current.region().flashback() != 0) {
      close(FeedErrors.of(id(), new RegionError.NotLeader(id(), null)));
    }
  }

  private void takeWrites(ResolvedTsRound round) {
    var memoryLocks = round.readMemoryLocks(view.region().range());
    taken.addAll(applied.drain());
    switch (applied.state()) {
      case OPEN -> asLeader(() -> finishRound(memoryLocks));
      case OVERFLOWED -> close(FeedErrors.congested(id()));
      case CLOSED -> close(FeedErrors.notFound(id()));
    }
  }

  private void finishRound(ResolvedTsRound.MemoryLocks memoryLocks) {
    try {
      processTaken();
      if (++rounds % LOCK_CHECK_ROUNDS == 0 && locks.hasVanishedLock(view.reads())) {
        close(FeedErrors.notFound(id()));
      }
    } catch (LockTable.FullException _) {
      close(FeedErrors.congested(id()));
    } catch (RecordException | CorruptDataException e) {
      onUnreadable(e);
    }
    for (var subscription : subscriptions) {
      subscription.flush(view);
      subscription.resolve(memoryLocks, locks);
    }
    isInRound = false;
    listener.onResolved();
  }

  private void processTaken() {
    var decoder = new WriteDecoder(locks, context.classifier(), new RowReader(view.reads()), this);
    while (!taken.isEmpty()) {
      switch (taken.element()) {
        case AppliedQueue.Write write -> {
          taken.remove();
          context.observed().release(write.bytes());
          process(write, decoder);
        }
        case AppliedQueue.Start(var subscription, var snapshot) -> {
          if (!hasLoadedLocks) {
            locks.load(snapshot, view.region().range(), context.classifier());
            hasLoadedLocks = true;
          }
          taken.remove();
          listener.onSnapshot(subscription, snapshot);
        }
      }
    }
  }

  @Override
  public void onRow(Key key, Supplier<Row> source) {
    Row row = null;
    for (var subscription : subscriptions) {
      if (subscription.observes(key)) {
        row = row == null ? source.get() : row;
        subscription.addLive(row, view);
      }
    }
  }

  private void process(AppliedQueue.Write write, WriteDecoder decoder) {
    var bypass = Bypass.of(write.mutations(), context.classifier());
    if (bypass != null) {
      subscriptions.forEach(subscription -> subscription.onBypass(bypass));
    }
    if (bypass != null && bypass.isDeletion()) {
      // It also deletes locks, so the remaining subscriptions start again.
      close(FeedErrors.notFound(id()));
    } else {
      decoder.decode(write.mutations());
    }
  }

  void onUnreadable(RuntimeException cause) {
    subscriptions.forEach(subscription -> subscription.confirmReads(view));
    if (subscriptions.stream().noneMatch(FeedSubscription::hasEnded)) {
      log.atWarn()
          .addKeyValue("region", id())
          .addKeyValue("cause", cause.getMessage())
          .log("change feed cannot read the region; its clients subscribe again");
    }
    close(FeedErrors.notFound(id()));
  }

  void close(Error error) {
    isClosed = true;
    applied.close(AppliedQueue.State.CLOSED);
    taken.forEach(applied::discard);
    taken.clear();
    locks.close();
    var dropped = applied.dropped();
    for (var subscription : subscriptions) {
      dropped.forEach(subscription::onBypass);
      subscription.end(error);
    }
  }

  private long id() {
    return view.region().id();
  }
}
