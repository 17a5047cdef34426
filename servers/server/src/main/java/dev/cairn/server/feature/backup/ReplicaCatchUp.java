package dev.cairn.server.feature.backup;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.store.Store;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Waits until a store's replicas of a range have applied all acknowledged writes. A replica that
/// has passed a read index has done so.
final class ReplicaCatchUp {
  /// Shorter than the wait of `cairn undo`, which goes on without a store that has not answered.
  private static final long WAIT_MILLIS_MAX = 5_000;

  private static final long RETRY_MILLIS = 50;

  private final Store store;
  private final KeyRange range;
  private final Set<Region> current = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  private ReplicaCatchUp(Store store, KeyRange range) {
    this.store = store;
    this.range = range;
  }

  /// Completes with whether all replicas have caught up in time.
  static CompletableFuture<Boolean> run(Store store, KeyRange range) {
    var catchUp = new ReplicaCatchUp(store, range);
    catchUp.readRemaining();
    return catchUp.result.completeOnTimeout(false, WAIT_MILLIS_MAX, MILLISECONDS);
  }

  /// Completes with whether the replica has caught up, and still has the same keys.
  static CompletableFuture<Boolean> read(Store store, Region region) {
    var isCurrent = new CompletableFuture<Boolean>();
    store.read(
        new RegionContext(region.id(), 0, 0, region.epoch(), 0, true),
        read ->
            isCurrent.complete(
                read instanceof ReadOutcome.Granted(var view)
                    && view.region().range().equals(region.range())));
    return isCurrent;
  }

  private void readRemaining() {
    var remaining =
        store.replicaRegions().stream()
            .map(RegionView::region)
            .filter(region -> region.range().overlaps(range) && !current.contains(region))
            .toList();
    var reads = remaining.stream().map(this::readAndRecord).toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(reads)
            .thenRun(() -> {
              if (current.containsAll(remaining)) {
                result.complete(true);
              } else if (!result.isDone()) {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, MILLISECONDS)
                    .execute(this::readRemaining);
              }
            });
  }

  private CompletableFuture<Boolean> readAndRecord(Region region) {
    return read(store, region).thenApply(isCurrent -> isCurrent && current.add(region));
  }
}
