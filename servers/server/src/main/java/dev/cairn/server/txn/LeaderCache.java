package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.metapb.RegionCodec;
import java.io.IOException;
import java.util.TreeMap;
import kvproto.errorpb.Error;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Remembers the Regions that PD has named, until a request to one fails. Thread-safe.
final class LeaderCache {
  private static final int REGIONS_MAX = 10_000;

  private final RegionLeaders leaders;
  private final TreeMap<Key, Region> byStart = new TreeMap<>();

  LeaderCache(RegionLeaders leaders) {
    this.leaders = leaders;
  }

  static boolean contains(Region region, Key stored) {
    return RegionCodec.fromProto(region.getRegion()).range().contains(stored);
  }

  Region locate(Key stored) throws IOException {
    var known = find(stored);
    if (known != null) {
      return known;
    }
    var region = leaders.locate(stored);
    put(region);
    return region;
  }

  /// Follows the leader that `error` names, or else forgets the Region.
  synchronized void onError(Region region, Error error) {
    if (error.getNotLeader().hasLeader()) {
      put(region.toBuilder().setLeader(error.getNotLeader().getLeader()).build());
    } else {
      byStart.remove(start(region));
    }
  }

  private synchronized @Nullable Region find(Key stored) {
    var entry = byStart.floorEntry(stored);
    return entry != null && contains(entry.getValue(), stored) ? entry.getValue() : null;
  }

  private synchronized void put(Region region) {
    if (byStart.size() >= REGIONS_MAX) {
      byStart.clear();
    }
    byStart.put(start(region), region);
  }

  private static Key start(Region region) {
    return RegionCodec.key(region.getRegion().getStartKey());
  }
}
