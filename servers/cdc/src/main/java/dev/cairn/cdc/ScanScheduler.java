package dev.cairn.cdc;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.RecordException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs scans in turns on the scan thread, each only as fast as its client reads. A scan that waits
/// to start holds no snapshot.
///
/// Thread: the worker's loop.
final class ScanScheduler implements AutoCloseable {
  static final int SCANS_MAX = 10_000;
  private static final int STARTED_MAX = 64;
  private static final int STARTED_PER_STREAM_MAX = 8;

  private final FeedContext context;
  private final FeedStreams streams;
  private final Loop scanLoop;
  private final Map<FeedSubscription, RegionFeed<?>> waiting = new LinkedHashMap<>();
  private final Map<FeedSubscription, RegionFeed<?>> started = new LinkedHashMap<>();

  /// The scans that have a snapshot, in the order of their turns.
  private final Map<FeedSubscription, FeedScan> open = new LinkedHashMap<>();

  /// One step at a time, since it may read two values of the largest size.
  private @Nullable FeedSubscription stepping;

  /// Whether its scan gets a new snapshot after this step.
  private boolean renewsAfterStep;

  ScanScheduler(FeedContext context, FeedStreams streams, Loop scanLoop) {
    this.streams = streams;
    this.context = context;
    this.scanLoop = scanLoop;
  }

  int size() {
    return waiting.size() + started.size();
  }

  void add(FeedSubscription subscription, RegionFeed<?> feed) {
    waiting.put(subscription, feed);
  }

  /// Drops the scans of ended subscriptions, and starts waiting ones.
  void startWaiting() {
    waiting.keySet().removeIf(FeedSubscription::hasEnded);
    started.keySet().stream()
        .filter(one -> one.hasEnded() && !one.equals(stepping))
        .toList()
        .forEach(this::remove);
    renewOutdated();
    var perStream = new HashMap<FeedStream, Integer>();
    int turns = 0;
    for (var subscription : started.keySet()) {
      if (!subscription.hasShortScan()) {
        perStream.merge(subscription.stream(), 1, Integer::sum);
        turns++;
      }
    }
    for (var subscription : waiting.keySet()) {
      if (!subscription.canStart()) {
        continue;
      }
      if (subscription.hasShortScan()) {
        start(subscription);
        continue;
      }
      int number = perStream.merge(subscription.stream(), 1, Integer::sum);
      // Half is kept for the streams without a scan, so that a long catch-up delays no live feed.
      if (number <= STARTED_PER_STREAM_MAX
          && turns < (number == 1 ? STARTED_MAX : STARTED_MAX / 2)) {
        start(subscription);
        turns++;
      }
    }
    started.keySet().forEach(waiting::remove);
  }

  private void start(FeedSubscription subscription) {
    var feed = Invariant.present(waiting.get(subscription), "feed of a waiting scan");
    started.put(subscription, feed);
    feed.requestSnapshot(subscription);
  }

  /// Once per round, so that each snapshot is read for at least that long.
  private void renewOutdated() {
    for (var entry : List.copyOf(open.entrySet())) {
      if (entry.getKey().equals(stepping)) {
        renewsAfterStep = entry.getValue().isOutdated();
      } else if (entry.getValue().isOutdated()) {
        renew(entry.getKey());
      }
    }
  }

  private void renew(FeedSubscription subscription) {
    var feed = Invariant.present(started.get(subscription), "feed of a scan");
    try (var scan = Invariant.present(open.remove(subscription), "open scan")) {
      scan.abandon(feed.view());
    }
    if (!subscription.hasEnded()) {
      feed.requestSnapshot(subscription);
    }
  }

  void onSnapshot(AppliedQueue.Start start) {
    var subscription = start.subscription();
    var scan = subscription.hasEnded() ? null : subscription.openScan(start, context);
    if (scan != null) {
      open.put(subscription, scan);
      stepNext();
      return;
    }
    start.snapshot().close();
    var feed = started.remove(subscription);
    if (feed != null && subscription.state() == FeedSubscription.State.WAITING) {
      waiting.put(subscription, feed);
    }
  }

  /// Continues the next scan whose client has read everything.
  void stepNext() {
    if (stepping == null && streams.hasRoomForScan()) {
      open.keySet().stream()
          .filter(one -> !one.hasEnded() && one.stream().isDrained())
          .findFirst()
          .ifPresent(this::step);
    }
  }

  private void step(FeedSubscription subscription) {
    var scan = Invariant.present(open.remove(subscription), "open scan");
    var feed = Invariant.present(started.get(subscription), "feed of a scan");
    open.put(subscription, scan);
    stepping = subscription;
    renewsAfterStep = false;
    scanLoop.execute(() -> {
      try {
        boolean isLast = scan.read();
        afterStep(() -> finishStep(subscription, scan, feed.view(), isLast));
      } catch (RecordException e) {
        afterStep(() -> failAtDamage(subscription, feed, e));
      } catch (CorruptDataException e) {
        afterStep(() -> feed.onUnreadable(e));
      }
    });
  }

  /// Another scan would meet the same record, unless the Region's data was being removed.
  private static void failAtDamage(
      FeedSubscription subscription, RegionFeed<?> feed, RecordException damage) {
    subscription.confirmReads(feed.view());
    if (!subscription.hasEnded()) {
      subscription.end(FeedErrors.refused(damage.getMessage() + RecordException.ADVICE));
    }
    feed.onUnreadable(damage);
  }

  private void afterStep(Runnable result) {
    context
        .loop()
        .execute(() -> {
          stepping = null;
          result.run();
          stepNext();
        });
  }

  private void finishStep(
      FeedSubscription subscription, FeedScan scan, RegionView view, boolean isLast) {
    if (!scan.isIntact()) {
      renew(subscription);
      return;
    }
    subscription.stream().sendScanned(() -> scan.send(view, isLast));
    if (isLast) {
      remove(subscription);
    } else if (renewsAfterStep) {
      renew(subscription);
    }
  }

  private void remove(FeedSubscription subscription) {
    started.remove(subscription);
    var scan = open.remove(subscription);
    if (scan != null) {
      scan.close();
    }
  }

  /// Call it after the worker's loop has stopped.
  @Override
  public void close() {
    scanLoop.close();
    open.values().forEach(FeedScan::close);
  }
}
