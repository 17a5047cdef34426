package dev.cairn.pd.api.http;

import com.google.common.collect.Maps;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.net.pdapi.HotRegionsResponse;
import dev.cairn.net.pdapi.HotRegionsResponse.Store;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.hot.HotRegion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Routes for hot Regions and hot stores. A write counts for every peer; a read counts only for the
/// leader, which reports it. Rates are per second. Thread-safe.
record HotspotRoutes(PlacementDriver driver) {
  void register(JsonRouter router) {
    router.get("/hotspot/regions/write", ctx -> regions(ctx, FlowKind.WRITE));
    router.get("/hotspot/regions/read", ctx -> regions(ctx, FlowKind.READ));
    router.get("/hotspot/stores", _ -> stores());
  }

  enum FlowKind {
    WRITE,
    READ;

    double bytes(FlowRates rates) {
      return this == WRITE ? rates.writtenBytes() : rates.readBytes();
    }

    double keys(FlowRates rates) {
      return this == WRITE ? rates.writtenKeys() : rates.readKeys();
    }

    boolean isHot(FlowRates rates) {
      return this == WRITE ? rates.isWriteHot() : rates.isReadHot();
    }

    boolean countsFor(HotRegion hot, Peer peer) {
      return this == WRITE || hot.region().isLeader(peer);
    }
  }

  private List<HotRegion> hotRegions(FlowKind kind) {
    return driver.withCoordinator(scheduling -> scheduling.hotRegions()).stream()
        .filter(hot -> kind.isHot(hot.rates()))
        .toList();
  }

  private List<Long> nonTombstoneStoreIds() {
    return driver.stores().stream()
        .filter(store -> store.condition() != StoreInfo.Condition.TOMBSTONE)
        .map(StoreInfo::id)
        .toList();
  }

  private JsonResponse regions(ServiceRequestContext context, FlowKind kind) {
    var stores = nonTombstoneStoreIds();
    var requested = context.queryParams().getAll("store_id");
    for (var item : requested) {
      if (!item.matches("[0-9]{1,18}")) {
        throw new IllegalArgumentException("invalid store id: " + item);
      }
      if (!stores.contains(Long.parseLong(item))) {
        return HttpApi.error(HttpStatus.NOT_FOUND, "store " + item + " not found");
      }
    }
    var hot = hotRegions(kind);
    var asPeer = new LinkedHashMap<Long, Store>();
    var asLeader = new LinkedHashMap<Long, Store>();
    for (long store : stores) {
      if (requested.isEmpty() || requested.contains(Long.toString(store))) {
        asPeer.put(store, storeStats(store, hot, kind, false));
        asLeader.put(store, storeStats(store, hot, kind, true));
      }
    }
    return HttpApi.ok(new HotRegionsResponse(asPeer, asLeader));
  }

  private static Store storeStats(
      long store, List<HotRegion> all, FlowKind kind, boolean leadersOnly) {
    double bytes = 0;
    double keys = 0;
    var list = new ArrayList<HotRegionsResponse.Peer>();
    for (var hot : all) {
      var peer = hot.region().region().peerOn(store);
      if (peer != null
          && kind.countsFor(hot, peer)
          && (!leadersOnly || hot.region().isLeader(peer))) {
        bytes += kind.bytes(hot.rates());
        keys += kind.keys(hot.rates());
        list.add(peerStats(hot, peer, kind));
      }
    }
    // Stores do not report their total flow, so the store totals cover only hot Regions.
    return new Store(bytes, keys, 0, bytes, keys, 0, list.size(), list);
  }

  private static HotRegionsResponse.Peer peerStats(HotRegion hot, Peer peer, FlowKind kind) {
    var info = hot.region();
    return new HotRegionsResponse.Peer(
        peer.store(),
        info.region().peers().stream().map(Peer::store).toList(),
        info.isLeader(peer),
        peer.isLearner(),
        info.id(),
        hot.periods(),
        kind.bytes(hot.rates()),
        kind.keys(hot.rates()),
        0,
        0,
        ApiJson.formatTime(hot.updatedMillis()));
  }

  private JsonResponse stores() {
    var writes = storeSums(FlowKind.WRITE);
    var reads = storeSums(FlowKind.READ);
    return HttpApi.ok(
        new HotRegionsResponse.Rates(
            Maps.transformValues(writes, Store::storeBytes),
            Maps.transformValues(writes, Store::storeKeys),
            Maps.transformValues(reads, Store::storeBytes),
            Maps.transformValues(reads, Store::storeKeys)));
  }

  private Map<Long, Store> storeSums(FlowKind kind) {
    var hot = hotRegions(kind);
    return Maps.toMap(nonTombstoneStoreIds(), store -> storeStats(store, hot, kind, false));
  }
}
