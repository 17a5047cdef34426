package dev.cairn.pd.cluster;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The cache of all known Regions, indexed by key, id and store. Not thread-safe.
///
/// Cached Regions never overlap: a report with a newer version removes the Regions it overlaps, and
/// one with an older version is rejected. Until both halves of a split are reported, part of the
/// key space may have no Region; lookups there return nothing rather than a wrong Region.
public final class RegionsInfo {
  private final TreeMap<Key, RegionInfo> byStart = new TreeMap<>();
  private final Map<Long, RegionInfo> byId = new HashMap<>();
  private final Map<Long, StoreTotals> totalsByStore = new HashMap<>();
  private final Map<Long, Integer> pendingPeersByStore = new HashMap<>();
  private final StoreRegionIndex storeIndex = new StoreRegionIndex();
  private int led;
  private final TreeSet<Long> unsaved = new TreeSet<>();
  private final Map<Long, Buckets> buckets = new HashMap<>();

  /// Creates an empty cache.
  public RegionsInfo() {}

  /// Loads the Regions from `meta`. A crash between two saves can leave overlaps; the newer Region
  /// wins.
  public static RegionsInfo load(MetaStore meta) {
    var regions = new RegionsInfo();
    for (var pair : meta.range(MetaKeys.REGIONS, Integer.MAX_VALUE)) {
      var region = MetapbCodec.decodeRegion(pair.key(), pair.value());
      var update = regions.put(RegionInfo.unreported(region));
      switch (update) {
        case RegionUpdate.Accepted _ -> regions.unsaved.remove(region.id());
        case RegionUpdate.Stale _ -> regions.unsaved.add(region.id());
      }
    }
    return regions;
  }

  public int size() {
    return byId.size();
  }

  /// The Region with that id, or null.
  public @Nullable RegionInfo byId(long id) {
    return byId.get(id);
  }

  /// The Region that holds `key`, or null if it is not known.
  public @Nullable RegionInfo byKey(Key key) {
    var floor = byStart.floorEntry(key);
    return floor != null && floor.getValue().region().range().contains(key)
        ? floor.getValue()
        : null;
  }

  /// The left neighbour of the Region that contains `key`, or null.
  public @Nullable RegionInfo previous(Key key) {
    var containing = byKey(key);
    if (containing == null) {
      return null;
    }
    var start = containing.region().range().start();
    var lower = byStart.lowerEntry(start);
    return lower != null && lower.getValue().region().range().end().equals(start)
        ? lower.getValue()
        : null;
  }

  /// Up to `limit` Regions that overlap `range`, in key order. A limit of 0 or less means no limit.
  public List<RegionInfo> scan(KeyRange range, int limit) {
    var found = new ArrayList<RegionInfo>();
    var containing = byKey(range.start());
    var from = containing == null ? range.start() : containing.region().range().start();
    for (RegionInfo info : byStart.tailMap(from, true).values()) {
      boolean beyond =
          !range.end().isEmpty() && info.region().range().start().compareTo(range.end()) >= 0;
      if (beyond || (limit > 0 && found.size() >= limit)) {
        break;
      }
      found.add(info);
    }
    return found;
  }

  /// A copy with only the Regions that lie entirely in `range`.
  public RegionsInfo within(KeyRange range) {
    var subset = new RegionsInfo();
    for (RegionInfo info : scan(range, 0)) {
      if (range.contains(info.region().range())) {
        subset.addToIndexes(info);
        subset.storeIndex.add(info);
      }
    }
    return subset;
  }

  /// Up to `limit` Regions whose start key is greater than `after`; null starts at the first
  /// Region.
  public List<RegionInfo> scanAfter(@Nullable Key after, int limit) {
    var rest = after == null ? byStart : byStart.tailMap(after, false);
    return rest.values().stream().limit(limit).toList();
  }

  /// The store's peer and leader totals.
  public StoreTotals storeTotals(long store) {
    return totalsByStore.getOrDefault(store, StoreTotals.NONE);
  }

  /// The number of pending peers on the store.
  public int pendingPeerCount(long store) {
    return pendingPeersByStore.getOrDefault(store, 0);
  }

  /// The number of Regions with a known leader.
  public int regionsWithLeader() {
    return led;
  }

  /// Ids of the Regions that the store leads.
  public NavigableSet<Long> regionsLedBy(long store) {
    return storeIndex.leaderRegionIds(store);
  }

  /// Ids of the Regions that have a follower on the store.
  public NavigableSet<Long> followerRegionIds(long store) {
    return storeIndex.followerRegionIds(store);
  }

  /// Ids of the Regions that have a learner on the store.
  public NavigableSet<Long> learnerRegionIds(long store) {
    return storeIndex.learnerRegionIds(store);
  }

  /// Applies a leader's report of its Region, unless the cached state is newer.
  public RegionUpdate put(RegionInfo info) {
    var old = byId.get(info.id());
    if (old != null) {
      if (info.region().epoch().isOlderThan(old.region().epoch())) {
        return stale(info, old);
      }
      boolean sameEpoch = info.region().epoch().equals(old.region().epoch());
      if (sameEpoch && info.term() != 0 && info.term() < old.term()) {
        return new RegionUpdate.Stale(
            "region %d is known at term %d, but this report has term %d"
                .formatted(info.id(), old.term(), info.term()));
      }
    }
    var overlaps = new ArrayList<RegionInfo>();
    for (RegionInfo other : scan(info.region().range(), 0)) {
      if (other.id() == info.id()) {
        continue;
      }
      if (other.region().epoch().version() > info.region().epoch().version()) {
        return stale(info, other);
      }
      overlaps.add(other);
    }
    overlaps.forEach(this::remove);
    if (old != null) {
      removeFromIndexes(old);
    }
    addToIndexes(info);
    if (old == null || !hasSamePeersAndLeader(old, info)) {
      if (old != null) {
        storeIndex.remove(old);
      }
      storeIndex.add(info);
    }
    boolean metaChanged = old == null || !old.region().equals(info.region());
    if (metaChanged) {
      unsaved.add(info.id());
    }
    return new RegionUpdate.Accepted(List.copyOf(overlaps));
  }

  /// Records a Region that unsafe recovery kept or created. Newer cached Regions in its range are
  /// dropped, because their replicas are lost.
  public void forcePut(Region recovered) {
    var info = RegionInfo.unreported(recovered);
    if (put(info) instanceof RegionUpdate.Stale) {
      scan(recovered.range(), 0).forEach(this::remove);
      var old = byId.get(recovered.id());
      if (old != null) {
        remove(old);
      }
      put(info);
    }
  }

  /// Applies a bucket report, unless newer buckets are cached or the Region is unknown.
  public void put(Buckets report) {
    if (byId.containsKey(report.region())) {
      buckets.merge(
          report.region(),
          report,
          (old, incoming) ->
              Long.compareUnsigned(incoming.version(), old.version()) >= 0 ? incoming : old);
    }
  }

  /// The Region's buckets, or null if none match its current range.
  public @Nullable Buckets buckets(RegionInfo info) {
    var known = buckets.get(info.id());
    return known != null && known.matchesRange(info) ? known : null;
  }

  /// Adds the changes since the last call to `batch`.
  void collectUnsaved(MetaBatch batch) {
    for (long id : unsaved) {
      var info = byId.get(id);
      if (info == null) {
        batch.delete(MetaKeys.region(id));
      } else {
        batch.put(MetaKeys.region(id), RegionCodec.toBytes(info.region()));
      }
    }
    unsaved.clear();
  }

  private static boolean hasSamePeersAndLeader(RegionInfo one, RegionInfo other) {
    return one.region().peers().equals(other.region().peers())
        && Objects.equals(one.leader(), other.leader());
  }

  private static RegionUpdate stale(RegionInfo report, RegionInfo known) {
    return new RegionUpdate.Stale(
        "region is stale: region %d has epoch %s, but region %d is known with epoch %s"
            .formatted(report.id(), report.region().epoch(), known.id(), known.region().epoch()));
  }

  private void remove(RegionInfo info) {
    removeFromIndexes(info);
    storeIndex.remove(info);
    buckets.remove(info.id());
    unsaved.add(info.id());
  }

  private void addToIndexes(RegionInfo info) {
    byStart.put(info.region().range().start(), info);
    byId.put(info.id(), info);
    updateTotals(info, 1);
  }

  private void removeFromIndexes(RegionInfo info) {
    byStart.remove(info.region().range().start());
    byId.remove(info.id());
    updateTotals(info, -1);
  }

  private void updateTotals(RegionInfo info, int sign) {
    long size = info.balanceSize();
    led += info.leader() == null ? 0 : sign;
    info.pendingPeers()
        .forEach(peer -> pendingPeersByStore.merge(peer.store(), sign, Integer::sum));
    for (Peer peer : info.region().peers()) {
      boolean isLeader = info.isLeader(peer);
      totalsByStore.merge(
          peer.store(),
          new StoreTotals(sign, isLeader ? sign : 0, sign * size, isLeader ? sign * size : 0),
          StoreTotals::plus);
    }
  }

  /// The peer and leader counts and sizes of one store. Sizes are sums of [RegionInfo#balanceSize].
  public record StoreTotals(int peers, int leaders, long peerBytes, long leaderBytes) {
    /// All zero.
    public static final StoreTotals NONE = new StoreTotals(0, 0, 0, 0);

    /// The component-wise sum.
    public StoreTotals plus(StoreTotals other) {
      return new StoreTotals(
          peers + other.peers,
          leaders + other.leaders,
          peerBytes + other.peerBytes,
          leaderBytes + other.leaderBytes);
    }
  }

  /// The ids of the stores that have a peer.
  List<Long> storeIds() {
    return storeIndex.storeIds().stream().filter(id -> storeTotals(id).peers() > 0).toList();
  }

  /// Returns an error message, or null if the Region has an id and at least one peer, every peer
  /// has an id and a store, and no store appears twice.
  public static @Nullable String validate(Region region) {
    if (region.id() == 0) {
      return "region id must not be 0";
    }
    if (region.peers().isEmpty()) {
      return "region " + region.id() + " has no peers";
    }
    var stores = new TreeSet<Long>();
    for (Peer peer : region.peers()) {
      if (peer.id() == 0 || peer.store() == 0) {
        return "region " + region.id() + " has a peer without id or store";
      }
      if (!stores.add(peer.store())) {
        return "region " + region.id() + " has two peers on store " + peer.store();
      }
    }
    return null;
  }
}
