package dev.cairn.client.txn;

import dev.cairn.base.bytes.Key;
import java.util.TreeMap;
import kvproto.errorpb.Error;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Caches Region locations until a Region error invalidates them. Thread-safe.
final class RegionLocationCache {
  private final TreeMap<Key, RegionLocation> byStart = new TreeMap<>();

  synchronized @Nullable RegionLocation find(Key stored) {
    var entry = byStart.floorEntry(stored);
    return entry != null && entry.getValue().range().contains(stored) ? entry.getValue() : null;
  }

  synchronized void put(RegionLocation location) {
    byStart.values().removeIf(cached -> cached.range().overlaps(location.range()));
    byStart.put(location.range().start(), location);
  }

  synchronized void invalidate(RegionLocation location) {
    byStart.remove(location.range().start(), location);
  }

  /// Sets the Region's leader; a peer with store id 0 means unknown.
  synchronized void updateLeader(RegionLocation location, Peer leader) {
    byStart.replace(location.range().start(), location, location.withLeader(leader));
  }

  /// Updates the cache after a Region error for `target`.
  void onRegionError(RegionLocation target, Error error) {
    if (error.hasNotLeader()) {
      updateLeader(target, error.getNotLeader().getLeader());
    } else if (error.hasEpochNotMatch()) {
      invalidate(target);
      error
          .getEpochNotMatch()
          .getCurrentRegionsList()
          .forEach(region -> put(RegionLocation.of(region, Peer.getDefaultInstance())));
    } else if (!isTransient(error)) {
      invalidate(target);
    }
  }

  /// Whether the error is temporary and the cached location is still valid.
  private static boolean isTransient(Error error) {
    return error.hasServerIsBusy()
        || error.hasStaleCommand()
        || error.hasUndeterminedResult()
        || error.hasReadIndexNotReady()
        || error.hasDataIsNotReady()
        || error.hasMaxTimestampNotSynced()
        || error.hasDiskFull()
        || error.hasRaftEntryTooLarge();
  }
}
