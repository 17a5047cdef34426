package dev.cairn.cdc;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.RecordException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs incremental scans in turns on the scan thread, each only as fast as its client reads. A
/// scan that waits to start holds no snapshot.
///
/// Thread: the worker's loop.
final class ScanScheduler implements AutoCloseable {
  static final int SCANS_MAX = 10_000;
  private static final int STARTED_MAX = 64;
  private static final int STARTED_PER_STREAM_MAX = 8;

  private final FeedContext context;
  private final Loop scanLoop;
  private final Map<FeedSubscription, RegionFeed> waiting = new LinkedHashMap<>();
  private final Map<FeedSubscription, RegionFeed> started = new LinkedHashMap<>();

  /// The scans that have a snapshot, in the order of their turns.
  private final Map<FeedSubscription, IncrementalScan> open = new LinkedHashMap<>();

  /// One step at a time, since it may read two values of the largest size.
  private @Nullable FeedSubscription stepping;

  ScanScheduler(FeedContext context, Loop scanLoop) {
    this.context = context;
    this.scanLoop = scanLoop;
  }

  int size() {
    return waiting.size() + started.size();
  }

  void add(FeedSubscription subscription, RegionFeed feed) {
    waiting.put(subscription, feed);
  }

  /// Drops the scans of ended subscriptions, and starts waiting ones.
  void startWaiting() {
    waiting.keySet().removeIf(FeedSubscription::hasEnded);
    started.keySet().stream()
        .filter(one -> one.hasEnded() && !one.equals(stepping))
        .toList()
        .forEach(this::remove);
    var perStream = new HashMap<FeedStream, Integer>();
    started.keySet().forEach(one -> perStream.merge(one.stream(), 1, Integer::sum));
    waiting.forEach((subscription, feed) -> {
      int number = perStream.merge(subscription.stream(), 1, Integer::sum);
      // Half is kept for the streams without a scan, so that a long catch-up delays no live feed.
      if (number <= STARTED_PER_STREAM_MAX
          && started.size() < (number == 1 ? STARTED_MAX : STARTED_MAX / 2)) {
        started.put(subscription, feed);
        feed.requestSnapshot(subscription);
      }
    });
    started.keySet().forEach(waiting::remove);
  }

  void onSnapshot(FeedSubscription subscription, Snapshot snapshot) {
    if (subscription.hasEnded()) {
      snapshot.close();
      return;
    }
    subscription.startScan();
    open.put(
        subscription,
        new IncrementalScan(
            snapshot, subscription.range(), context.classifier(), subscription.checkpoint()));
    stepNext();
  }

  /// Continues the next scan whose client has read everything.
  void stepNext() {
    if (stepping == null) {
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
    scanLoop.execute(() -> {
      try {
        var step = scan.step();
        afterStep(() -> send(subscription, feed.view(), step));
      } catch (RecordException | CorruptDataException e) {
        afterStep(() -> feed.onUnreadable(e));
      }
    });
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

  private void send(FeedSubscription subscription, RegionView view, IncrementalScan.Step step) {
    step.rows().forEach(row -> subscription.add(row, view));
    if (step.isLast()) {
      subscription.finishScan();
      remove(subscription);
    }
    subscription.flush(view);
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
    open.values().forEach(IncrementalScan::close);
  }
}
