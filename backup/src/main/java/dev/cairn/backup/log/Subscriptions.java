package dev.cairn.backup.log;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Keeps one subscription for each Region that this store leads, and collects what is ready to
/// flush.
///
/// A subscription's changes are flushed only after its initial scan has finished, since they mean
/// nothing without it.
///
/// Thread: the worker's loop.
final class Subscriptions {
  /// Each of these holds an engine snapshot.
  private static final int SCANS_MAX = 4;

  private final Store store;
  private final Subscription.Context context;
  private final Scanner scanner;
  private final Map<Long, Subscription> scanning = new TreeMap<>();
  private final Map<Long, Subscription> ready = new TreeMap<>();
  private final Set<Long> unready = new TreeSet<>();
  private final ArrayDeque<Long> unsubscribed = new ArrayDeque<>();
  private final List<Subscription.Change> changes = new ArrayList<>();
  private final List<InitialScan.Result> scans = new ArrayList<>();

  /// Runs initial scans.
  interface Scanner {
    /// Completes normally, on the loop; with empty if the scan did not finish.
    CompletableFuture<Optional<InitialScan.Result>> scan(Subscription subscription);

    /// Called when the store no longer leads a Region whose changes it has not all recorded.
    void onAbandoned(long region);

    /// Called when no scan is running any more.
    void onIdle();
  }

  Subscriptions(Store store, Subscription.Context context, Scanner scanner) {
    this.store = store;
    this.context = context;
    this.scanner = scanner;
  }

  /// Ends the subscriptions that are incomplete or whose Region is led elsewhere. Returns how many
  /// Regions that this store leads have none that is ready.
  int refresh() {
    var led = new TreeMap<Long, Region>();
    store.leaderRegions().forEach(view -> led.put(view.region().id(), view.region()));
    ready.forEach((region, subscription) -> {
      if (!subscription.isActive()) {
        unready.add(region);
      }
    });
    ready
        .entrySet()
        .removeIf(entry -> {
          var region = led.get(entry.getKey());
          if (region != null && entry.getValue().isComplete(region)) {
            return false;
          }
          entry.getValue().cancel();
          changes.addAll(entry.getValue().drain());
          return true;
        });
    scanning.forEach((region, subscription) -> {
      if (!led.containsKey(region)) {
        subscription.cancel();
      }
    });
    var abandoned = unready.stream().filter(id -> !led.containsKey(id)).findFirst();
    unready.clear();
    led.keySet().stream().filter(id -> !ready.containsKey(id)).forEach(unready::add);
    unsubscribed.clear();
    unready.stream().filter(id -> !scanning.containsKey(id)).forEach(unsubscribed::add);
    abandoned.ifPresent(scanner::onAbandoned);
    return unready.size();
  }

  /// Subscribes to the Regions that [#refresh] has found, a few at a time.
  void subscribe() {
    while (scanning.size() < SCANS_MAX && !unsubscribed.isEmpty()) {
      long region = unsubscribed.remove();
      var subscription = new Subscription(context);
      scanning.put(region, subscription);
      store.observe(region, subscription);
      var _ =
          scanner.scan(subscription).thenAccept(result -> onScanned(region, subscription, result));
    }
  }

  private void onScanned(
      long region, Subscription subscription, Optional<InitialScan.Result> result) {
    if (!scanning.remove(region, subscription)) {
      return;
    }
    if (result.isPresent()) {
      scans.add(result.get());
      ready.put(region, subscription);
      unready.remove(region);
      subscribe();
    } else {
      // The next refresh tries again, which spaces the attempts out.
      subscription.cancel();
      release(subscription.drain());
    }
    if (scanning.isEmpty()) {
      scanner.onIdle();
    }
  }

  /// Whether a flush has included the initial scan of every Region that this store leads now.
  boolean allScansAreDurable() {
    return refresh() == 0 && scans.isEmpty();
  }

  /// The bytes of changes that cannot be flushed before their scan has finished.
  long scanningBytes() {
    return scanning.values().stream().mapToLong(Subscription::bufferedBytes).sum();
  }

  List<Subscription> ready() {
    return List.copyOf(ready.values());
  }

  /// Returns all that is not durable yet. It is returned again until [#onFlushed] is called.
  FlushWriter.Content freeze(List<RegionCheckpoint> checkpoints) {
    ready.values().forEach(subscription -> changes.addAll(subscription.drain()));
    return new FlushWriter.Content(List.copyOf(changes), List.copyOf(scans), checkpoints);
  }

  void onFlushed(FlushWriter.Content content) {
    changes.subList(0, content.changes().size()).clear();
    scans.subList(0, content.scans().size()).clear();
    release(content.changes());
  }

  private void release(List<Subscription.Change> released) {
    context.quota().release(released.stream().mapToLong(Subscription.Change::bytes).sum());
  }

  void close() {
    var all = new ArrayList<>(scanning.values());
    all.addAll(ready.values());
    scanning.clear();
    ready.clear();
    unsubscribed.clear();
    all.forEach(Subscription::cancel);
  }
}
