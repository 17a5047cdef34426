package dev.cairn.store.replication;

import dev.cairn.base.config.Settings;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.config.ReplicationSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.health.RemoteStoreTracker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store-wide part of semi-synchronous replication: the zones of stores, and which Regions led
/// here have fallen back to a plain majority. Thread-safe.
public final class SemiSync {
  private static final Logger log = LoggerFactory.getLogger(SemiSync.class);

  private final long store;
  private final Settings settings;
  private final String zone;
  private final RemoteStoreTracker remotes;
  private final Set<Long> fallbacks = new TreeSet<>();

  public SemiSync(long store, Settings settings, RemoteStoreTracker remotes) {
    this.store = store;
    this.settings = settings;
    this.zone = settings.get(ReplicationSettings.class).zone(settings.get(ServerSettings.class));
    this.remotes = remotes;
  }

  public boolean isEnabled() {
    return settings.get(ReplicationSettings.class).mode() == ReplicationSettings.Mode.SEMI_SYNC;
  }

  /// How long an entry waits for a second zone.
  Duration timeout() {
    return settings.get(ReplicationSettings.class).semiSyncTimeout();
  }

  /// The ids of the Regions that commit without a second zone, ascending.
  public synchronized List<Long> fallbackRegions() {
    return isEnabled() ? List.copyOf(fallbacks) : List.of();
  }

  /// The store's zone; empty if unknown.
  public String zone(long storeId) {
    var status = remotes.last(storeId);
    return storeId == store ? zone : status == null ? "" : status.zone();
  }

  /// False if waiting is pointless: the Region has no replica in another zone, or all of them have
  /// already been silent or hung for the timeout.
  boolean mayReachSecondZone(Region region) {
    return region.peers().stream()
        .anyMatch(peer -> peer.store() != store && mayBeSecondZone(peer.store()));
  }

  private boolean mayBeSecondZone(long other) {
    var status = remotes.last(other);

    if (remotes.isSilentFor(other, timeout())) {
      return false;
    }
    return status == null
        || (!status.zone().isEmpty()
            && !status.zone().equals(zone)
            && status.diskLatencyMillis() < timeout().toMillis());
  }

  synchronized void onFallback(long region) {
    if (fallbacks.isEmpty()) {
      log.atWarn()
          .addKeyValue("region", region)
          .log(
              "semi-sync replication falls back to a plain majority: no second zone acknowledges"
                  + " writes in time; check the other zones and the placement of replicas");
    }
    fallbacks.add(region);
  }

  synchronized void onFallbackEnded(long region) {
    if (fallbacks.remove(region) && fallbacks.isEmpty()) {
      log.atInfo().log("semi-sync fallback ended for all regions led by this store");
    }
  }
}
