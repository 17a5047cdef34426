package dev.cairn.store.replication;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.health.RemoteStoreTracker;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store-wide part of semi-synchronous replication: the zones of stores, and which Regions led
/// here have fallen back to a plain majority. Thread-safe.
public final class SemiSync {
  private static final Logger log = LoggerFactory.getLogger(SemiSync.class);

  private final long store;
  private final Supplier<SemiSyncConfig> config;
  private final RemoteStoreTracker remotes;
  private final Set<Long> fallbacks = new TreeSet<>();

  /// @param config may change at any time
  public SemiSync(long store, Supplier<SemiSyncConfig> config, RemoteStoreTracker remotes) {
    this.store = store;
    this.config = config;
    this.remotes = remotes;
  }

  /// The current settings.
  public SemiSyncConfig config() {
    return config.get();
  }

  /// The ids of the Regions that commit without a second zone, ascending.
  public synchronized List<Long> fallbackRegions() {
    return config().enabled() ? List.copyOf(fallbacks) : List.of();
  }

  /// The store's zone; empty if unknown.
  String zone(long storeId) {
    var status = remotes.last(storeId);
    return storeId == store ? config().zone() : status == null ? "" : status.zone();
  }

  /// False if waiting is pointless: the Region has no replica in another zone, or all of them have
  /// already been silent or hung for the timeout.
  boolean mayReachSecondZone(Region region) {
    return region.peers().stream()
        .anyMatch(peer -> peer.store() != store && mayBeSecondZone(peer.store()));
  }

  private boolean mayBeSecondZone(long other) {
    var status = remotes.last(other);
    var settings = config();
    if (remotes.isSilentFor(other, settings.timeout())) {
      return false;
    }
    return status == null
        || (!status.zone().isEmpty()
            && !status.zone().equals(settings.zone())
            && status.diskLatencyMillis() < settings.timeout().toMillis());
  }

  synchronized void onFallback(long region) {
    if (fallbacks.isEmpty()) {
      log.atWarn()
          .addKeyValue("region", region)
          .log(
              "semi-sync replication falls back to a plain majority: no second zone acknowledges writes in time;"
                  + " check the other zones and the placement of replicas");
    }
    fallbacks.add(region);
  }

  synchronized void onFallbackEnded(long region) {
    if (fallbacks.remove(region) && fallbacks.isEmpty()) {
      log.atInfo().log("semi-sync fallback ended for all regions led by this store");
    }
  }
}
