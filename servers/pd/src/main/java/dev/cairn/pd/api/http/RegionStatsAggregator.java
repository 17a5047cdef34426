package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.hot.HotRegion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Aggregates Region statistics, in total and by store. Sizes are in MiB.
final class RegionStatsAggregator {
  private final Map<Long, Long> leaders = new TreeMap<>();
  private final Map<Long, Long> leaderSizes = new TreeMap<>();
  private final Map<Long, Long> leaderKeys = new TreeMap<>();
  private final Map<Long, Long> peers = new TreeMap<>();
  private final Map<Long, Long> peerSizes = new TreeMap<>();
  private final Map<Long, Long> peerKeys = new TreeMap<>();
  private int empty;
  private long size;
  private long keys;

  private RegionStatsAggregator() {}

  static ObjectNode of(List<RegionInfo> regions) {
    var sums = new RegionStatsAggregator();
    regions.forEach(sums::add);
    return sums.toJson(regions.size());
  }

  /// Like [#of], with each store's engine and the rates per second of its hot Regions. Only leaders
  /// report reads.
  static ObjectNode withRates(List<RegionInfo> regions, List<HotRegion> hotRegions) {
    var rates = new HashMap<Long, FlowRates>();
    hotRegions.forEach(hot -> rates.put(hot.region().region().id(), hot.rates()));
    var out = of(regions);
    for (var info : regions) {
      var rate = rates.getOrDefault(info.region().id(), FlowRates.NONE);
      for (Peer peer : info.region().peers()) {
        var store = Long.toUnsignedString(peer.store());
        out.withObjectProperty("store_engine").put(store, "tikv");
        addRate(out, "store_write_bytes", store, rate.writtenBytes());
        addRate(out, "store_write_keys", store, rate.writtenKeys());
        if (info.isLeader(peer)) {
          addRate(out, "store_leader_read_bytes", store, rate.readBytes());
          addRate(out, "store_leader_read_keys", store, rate.readKeys());
          addRate(out, "store_peer_read_bytes", store, rate.readBytes());
          addRate(out, "store_peer_read_keys", store, rate.readKeys());
        }
      }
    }
    return out;
  }

  private static void addRate(ObjectNode out, String name, String store, double rate) {
    var byStore = out.withObjectProperty(name);
    byStore.put(store, byStore.path(store).asLong() + Math.round(rate));
  }

  private void add(RegionInfo info) {
    long mebibytes = UnitFormat.mebibytes(info.traffic().approximateSize());
    long keyCount = info.traffic().approximateKeys();
    size += mebibytes;
    keys += keyCount;
    empty += mebibytes <= 1 ? 1 : 0;
    for (Peer peer : info.region().peers()) {
      count(peer, mebibytes, keyCount, peers, peerSizes, peerKeys);
      if (info.isLeader(peer)) {
        count(peer, mebibytes, keyCount, leaders, leaderSizes, leaderKeys);
      }
    }
  }

  private static void count(
      Peer peer,
      long mebibytes,
      long keyCount,
      Map<Long, Long> counts,
      Map<Long, Long> sizes,
      Map<Long, Long> keys) {
    counts.merge(peer.store(), 1L, Long::sum);
    sizes.merge(peer.store(), mebibytes, Long::sum);
    keys.merge(peer.store(), keyCount, Long::sum);
  }

  private ObjectNode toJson(int count) {
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("count", count)
            .put("empty_count", empty)
            .put("storage_size", size)
            .put("user_storage_size", size)
            .put("storage_keys", keys);
    put(out, "store_leader_count", leaders);
    put(out, "store_peer_count", peers);
    put(out, "store_leader_size", leaderSizes);
    put(out, "store_leader_keys", leaderKeys);
    put(out, "store_peer_size", peerSizes);
    put(out, "store_peer_keys", peerKeys);
    return out;
  }

  private static void put(ObjectNode out, String name, Map<Long, Long> byStore) {
    var node = out.putObject(name);
    byStore.forEach((store, number) -> node.put(Long.toUnsignedString(store), number));
  }
}
