package dev.cairn.mvcc.concurrency;

import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.ConcurrencyManager;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Syncs max_ts with PD once per Region term and range change. This store does not know the reads
/// that an earlier leader or another Region served for these keys, but a new PD timestamp is
/// greater than all of them. Thread-safe.
public final class MaxTsSync {
  /// Removed Regions leave entries behind, so at this size the map is cleared and Regions resync.
  private static final int SYNCED_REGIONS_MAX = 100_000;

  private final ConcurrencyManager concurrencyManager;
  private final Supplier<CompletionStage<Long>> tso;
  private final Map<Long, LeaderEpoch> synced = new ConcurrentHashMap<>();

  /// `tso` gets a new timestamp from PD on each call.
  public MaxTsSync(ConcurrencyManager concurrencyManager, Supplier<CompletionStage<Long>> tso) {
    this.concurrencyManager = concurrencyManager;
    this.tso = tso;
  }

  /// Whether max_ts covers all earlier reads of the Region, and PD has confirmed it.
  public boolean isSynced(RegionView view) {
    return concurrencyManager.isMaxTsConfirmed()
        && LeaderEpoch.of(view).equals(synced.get(view.region().id()));
  }

  /// Raises max_ts to a new PD timestamp. `done` runs on any thread, even if that fails.
  public void sync(RegionView view, Runnable done) {
    var epoch = LeaderEpoch.of(view);
    var _ =
        tso.get()
            .whenComplete((timestamp, failure) -> {
              if (failure == null) {
                concurrencyManager.syncMaxTs(timestamp);
                if (synced.size() >= SYNCED_REGIONS_MAX) {
                  synced.clear();
                }
                synced.put(view.region().id(), epoch);
              }
              done.run();
            });
  }
}
