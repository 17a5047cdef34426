package dev.cairn.client.txn;

import dev.cairn.base.bytes.Key;
import java.util.TreeMap;
import kvproto.errorpb.Error;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Caches Region locations until a Region error invalidates them. Thread-safe.
final class Places {
  private final TreeMap<Key, Place> byStart = new TreeMap<>();

  synchronized @Nullable Place find(Key stored) {
    var entry = byStart.floorEntry(stored);
    return entry != null && entry.getValue().range().contains(stored) ? entry.getValue() : null;
  }

  synchronized void keep(Place place) {
    byStart.values().removeIf(known -> known.range().overlaps(place.range()));
    byStart.put(place.range().start(), place);
  }

  synchronized void forget(Place place) {
    byStart.remove(place.range().start(), place);
  }

  /// Sets the Region's leader; a peer with store id 0 means unknown.
  synchronized void leads(Place place, Peer leader) {
    byStart.replace(place.range().start(), place, place.ledBy(leader));
  }

  /// Updates the cache after a Region error for `target`.
  void learn(Place asked, Error refusal) {
    if (refusal.hasNotLeader()) {
      leads(asked, refusal.getNotLeader().getLeader());
    } else if (refusal.hasEpochNotMatch()) {
      forget(asked);
      refusal
          .getEpochNotMatch()
          .getCurrentRegionsList()
          .forEach(region -> keep(Place.of(region, Peer.getDefaultInstance())));
    } else if (!isOfTheMoment(refusal)) {
      forget(asked);
    }
  }

  /// Whether the error is temporary and the cached location is still valid.
  private static boolean isOfTheMoment(Error refusal) {
    return refusal.hasServerIsBusy()
        || refusal.hasStaleCommand()
        || refusal.hasUndeterminedResult()
        || refusal.hasReadIndexNotReady()
        || refusal.hasDataIsNotReady()
        || refusal.hasMaxTimestampNotSynced()
        || refusal.hasDiskFull()
        || refusal.hasRaftEntryTooLarge();
  }
}
