package dev.cairn.cdc;

import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kvproto.cdcpb.Error;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one Region's subscriptions of one kind, for one term and one epoch version. Each round:
///
/// 1. reads as the leader, after the round's timestamp was allocated;
/// 2. [prepares][#prepareRound], and then takes the writes that were applied;
/// 3. reads as the leader again, since a follower's old values could be stale;
/// 4. sends the changes, and resolves.
///
/// Thread: the worker's loop.
abstract sealed class RegionFeed<S extends FeedSubscription> permits TxnRegionFeed, RawRegionFeed {
  private static final Logger log = LoggerFactory.getLogger(RegionFeed.class);
  private static final long ROUND_NANOS_MAX = 10_000_000_000L;

  private final FeedContext context;
  private final RegionView view;
  private final AppliedQueue applied;
  private final List<S> subscriptions = new ArrayList<>();
  private final ArrayDeque<AppliedQueue.Item> taken = new ArrayDeque<>();
  private final Listener listener;
  private boolean isObserving;

  private boolean isInRound;
  private boolean isClosed;
  private long roundStartNanos;

  interface Listener {
    /// Takes over the snapshot from which a subscription starts.
    void onSnapshot(AppliedQueue.Start start);

    void onResolved();
  }

  /// @param now a new timestamp; 0 to send only changes
  record Round(long now, ResolvedTsRound locks) {}

  /// @param view granted to the leader
  /// @param filter returns the mutations of a write that concern these subscriptions; any thread
  RegionFeed(
      FeedContext context,
      RegionView view,
      Listener listener,
      UnaryOperator<List<Mutation>> filter) {
    this.context = context;
    this.view = view;
    this.listener = listener;
    this.applied = new AppliedQueue(context.observed(), context.classifier(), filter);
  }

  /// Called before the round takes its writes. Returns what finishes it for a subscription.
  ///
  /// @param appliedIndex the round takes all writes up to it
  abstract Consumer<S> prepareRound(Round round, long appliedIndex);

  /// Passes one applied write to `subscriptions`.
  abstract void process(AppliedQueue.Write write, List<S> subscriptions);

  /// Called for a bypass among the writes that are not processed.
  void onDropped(Bypass bypass) {}

  RegionView view() {
    return view;
  }

  boolean isClosed() {
    return isClosed;
  }

  Stream<S> subscriptions() {
    return subscriptions.stream().filter(one -> !one.hasEnded());
  }

  void add(S subscription) {
    subscriptions.add(subscription);
  }

  void requestSnapshot(FeedSubscription subscription) {
    subscription.beforeSnapshot(context);
    context.store().observe(id(), applied.observer(subscription, !isObserving));
    isObserving = true;
  }

  void startRound(Round round) {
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

  private void takeWrites(Round round) {
    var finish = prepareRound(round, applied.index());
    taken.addAll(applied.drain());
    if (applied.isClosed()) {
      close(FeedErrors.notFound(id()));
    } else {
      asLeader(() -> finishRound(finish));
    }
  }

  private void finishRound(Consumer<S> finish) {
    try {
      processTaken();
    } catch (RecordException | CorruptDataException e) {
      onUnreadable(e);
    }
    subscriptions.forEach(finish);
    isInRound = false;
    listener.onResolved();
  }

  private void processTaken() {
    while (!taken.isEmpty()) {
      switch (taken.remove()) {
        case AppliedQueue.Write write -> {
          context.observed().release(write.bytes());
          process(write, subscriptions);
        }
        case AppliedQueue.Overflow(var bypass) -> {
          if (bypass != null) {
            onDropped(bypass);
          }
          subscriptions.forEach(FeedSubscription::onCongested);
        }
        case AppliedQueue.Start start -> listener.onSnapshot(start);
      }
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
    applied.close();
    taken.forEach(applied::discard);
    taken.clear();
    applied.dropped().forEach(this::onDropped);
    subscriptions.forEach(subscription -> subscription.end(error));
  }

  long id() {
    return view.region().id();
  }
}
