package dev.cairn.backup.log;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.Store;
import dev.cairn.store.message.RegionObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Keeps one subscription for each Region that this store leads, and collects what is ready to
/// flush.
///
/// A subscription's changes are flushed only after its initial scan has finished, since they mean
/// nothing without it.
///
/// A Region that keeps exceeding the quota never has a complete subscription at a flush. So after
/// an overflow, its resolved ts is computed before the next snapshot is taken. That snapshot has
/// every commit up to it, which makes it a checkpoint once the scan is flushed.
///
/// Thread: the worker's loop.
final class Subscriptions implements RegionObserver {
  /// Each of these holds an engine snapshot.
  private static final int SCANS_MAX = 4;

  private final Store store;
  private final Subscription.Context context;
  private final Scanner scanner;
  private final Map<Long, Region> led = new TreeMap<>();
  private final Map<Long, Subscription> scanning = new TreeMap<>();
  private final Map<Long, Subscription> ready = new TreeMap<>();
  private final Set<Long> unready = new TreeSet<>();
  private final ArrayDeque<Region> unsubscribed = new ArrayDeque<>();
  private final List<Subscription.Change> changes = new ArrayList<>();
  private final List<FinishedScan> scans = new ArrayList<>();
  private final Set<Long> overflowed = new TreeSet<>();
  private boolean hasChanged;

  /// @param checkpoint what the scan reaches without its subscription's changes, if known
  private record FinishedScan(InitialScan.Result result, @Nullable RegionCheckpoint checkpoint) {}

  /// Runs initial scans.
  interface Scanner {
    /// Completes normally, on the loop; with empty if the scan did not finish.
    CompletableFuture<Optional<InitialScan.Result>> scan(Subscription subscription);

    /// Computes a Region's resolved ts. Completes normally, on the loop; with empty on failure.
    CompletableFuture<Optional<RegionCheckpoint>> resolve(Region region);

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

  /// Only records the change. The next refresh acts on it, so that a quick series of splits or
  /// elections costs one initial scan.
  @Override
  public void onEvent(Event event, Region region) {
    switch (event) {
      case LEADER_GAINED -> led.put(region.id(), region);
      case REGION_CHANGED -> led.replace(region.id(), region);
      case LEADER_LOST, PEER_DESTROYED -> led.remove(region.id());
    }
    hasChanged = true;
  }

  /// Called when a subscription could not buffer a change.
  void onDropped() {
    hasChanged = true;
  }

  Collection<Region> ledRegions() {
    return led.values();
  }

  /// Like [#refresh], but free while every Region is ready and nothing has changed.
  int refreshIfNeeded() {
    return hasChanged || !unready.isEmpty() ? refresh() : 0;
  }

  /// Ends the subscriptions that are incomplete or whose Region is led elsewhere. Returns how many
  /// Regions that this store leads have none that is ready.
  int refresh() {
    hasChanged = false;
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
          end(entry.getKey(), entry.getValue());
          changes.addAll(entry.getValue().drain());
          return true;
        });
    scanning.forEach((region, subscription) -> {
      if (!led.containsKey(region)) {
        subscription.cancel();
      } else if (subscription.hasOverflowed()) {
        // The next scan copies these changes, and other Regions need their quota now.
        release(subscription.drain());
      }
    });
    overflowed.retainAll(led.keySet());
    var abandoned = unready.stream().filter(id -> !led.containsKey(id)).findFirst();
    unready.clear();
    led.keySet().stream().filter(id -> !ready.containsKey(id)).forEach(unready::add);
    unsubscribed.clear();
    led.values().stream()
        .filter(region -> unready.contains(region.id()) && !scanning.containsKey(region.id()))
        .forEach(unsubscribed::add);
    abandoned.ifPresent(scanner::onAbandoned);
    return unready.size();
  }

  /// Subscribes to the Regions that [#refresh] has found, a few at a time.
  void subscribe() {
    while (scanning.size() < SCANS_MAX && !unsubscribed.isEmpty()) {
      var region = unsubscribed.remove();
      var subscription = new Subscription(context);
      scanning.put(region.id(), subscription);
      if (overflowed.contains(region.id())) {
        var _ =
            scanner
                .resolve(region)
                .thenAccept(resolved -> start(region.id(), subscription, resolved.orElse(null)));
      } else {
        start(region.id(), subscription, null);
      }
    }
  }

  private void start(long region, Subscription subscription, @Nullable RegionCheckpoint resolved) {
    if (!subscription.isCancelled()) {
      store.observe(region, subscription);
    }
    var _ =
        scanner
            .scan(subscription)
            .thenAccept(result -> onScanned(region, subscription, result, resolved));
  }

  private void end(long region, Subscription subscription) {
    subscription.cancel();
    if (subscription.hasOverflowed()) {
      overflowed.add(region);
    }
  }

  private void onScanned(
      long region,
      Subscription subscription,
      Optional<InitialScan.Result> result,
      @Nullable RegionCheckpoint resolved) {
    if (!scanning.remove(region, subscription)) {
      return;
    }
    if (result.isPresent()) {
      boolean isSameRange =
          resolved != null
              && resolved.region().epoch().version() == subscription.region().epoch().version();
      scans.add(new FinishedScan(result.get(), isSameRange ? resolved : null));
      overflowed.remove(region);
      ready.put(region, subscription);
      unready.remove(region);
      subscribe();
    } else {
      // The next refresh tries again, which spaces the attempts out.
      end(region, subscription);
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

  /// Whether a scan after an overflow waits for a flush. Until then, further scans repeat its work.
  boolean hasScanWithCheckpoint() {
    return scans.stream().anyMatch(scan -> scan.checkpoint() != null);
  }

  /// The bytes of changes that cannot be flushed before their scan has finished.
  long scanningBytes() {
    return scanning.values().stream().mapToLong(Subscription::bufferedBytes).sum();
  }

  /// Whether the Region's scan has finished, and every change since is buffered.
  boolean isReady(Region region) {
    var subscription = ready.get(region.id());
    return subscription != null && subscription.isComplete(region);
  }

  List<Subscription> ready() {
    return List.copyOf(ready.values());
  }

  /// Returns all that is not durable yet. It is returned again until [#onFlushed] is called.
  FlushWriter.Content freeze(List<RegionCheckpoint> checkpoints) {
    ready.values().forEach(subscription -> changes.addAll(subscription.drain()));
    var byRegion = new LinkedHashMap<Long, RegionCheckpoint>();
    for (var scan : scans) {
      var reached = scan.checkpoint();
      if (reached != null) {
        byRegion.put(reached.region().id(), reached);
      }
    }
    checkpoints.forEach(reached -> byRegion.put(reached.region().id(), reached));
    return new FlushWriter.Content(
        List.copyOf(changes),
        scans.stream().map(FinishedScan::result).toList(),
        List.copyOf(byRegion.values()));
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
