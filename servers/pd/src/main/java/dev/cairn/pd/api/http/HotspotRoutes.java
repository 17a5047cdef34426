package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.hot.FlowRates;
import dev.cairn.pd.schedule.hot.HotRegion;
import java.util.List;

/// Routes for hot Regions and hot stores. A write counts for every peer; a read counts only for the
/// leader, which reports it. Rates are per second. Thread-safe.
final class HotspotRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final PlacementDriver driver;

  HotspotRoutes(PlacementDriver driver) {
    this.driver = driver;
  }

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
    var out = NODES.objectNode();
    var asPeer = out.putObject("as_peer");
    var asLeader = out.putObject("as_leader");
    for (long store : stores) {
      var id = Long.toString(store);
      if (requested.isEmpty() || requested.contains(id)) {
        asPeer.set(id, storeStats(store, hot, kind, false));
        asLeader.set(id, storeStats(store, hot, kind, true));
      }
    }
    return HttpApi.ok(out);
  }

  private static ObjectNode storeStats(
      long store, List<HotRegion> all, FlowKind kind, boolean leadersOnly) {
    double bytes = 0;
    double keys = 0;
    var list = NODES.arrayNode();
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
    var out =
        NODES
            .objectNode()
            .put("store_bytes", bytes)
            .put("store_keys", keys)
            .put("store_query", 0)
            .put("total_flow_bytes", bytes)
            .put("total_flow_keys", keys)
            .put("total_flow_query", 0)
            .put("regions_count", list.size());
    out.set("statistics", list);
    return out;
  }

  private static ObjectNode peerStats(HotRegion hot, Peer peer, FlowKind kind) {
    var info = hot.region();
    var out = NODES.objectNode().put("store_id", peer.store());
    var stores = out.putArray("stores");
    info.region().peers().forEach(item -> stores.add(item.store()));
    return out.put("is_leader", info.isLeader(peer))
        .put("is_learner", peer.isLearner())
        .put("region_id", info.id())
        .put("hot_degree", hot.periods())
        .put("flow_bytes", kind.bytes(hot.rates()))
        .put("flow_keys", kind.keys(hot.rates()))
        .put("flow_query", 0)
        .put("anti_count", 0)
        .put("last_update_time", ApiJson.formatTime(hot.updatedMillis()));
  }

  private JsonResponse stores() {
    var out = NODES.objectNode();
    putStores(out, "write", FlowKind.WRITE);
    putStores(out, "read", FlowKind.READ);
    return HttpApi.ok(out);
  }

  private void putStores(ObjectNode out, String name, FlowKind kind) {
    var hot = hotRegions(kind);
    var bytes = out.putObject("bytes-" + name + "-rate");
    var keys = out.putObject("keys-" + name + "-rate");
    for (long store : nonTombstoneStoreIds()) {
      var sums = storeStats(store, hot, kind, false);
      bytes.set(Long.toString(store), sums.get("store_bytes"));
      keys.set(Long.toString(store), sums.get("store_keys"));
    }
  }
}
