package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.hot.HotRegion;
import dev.cairn.pd.hot.Rates;
import dev.cairn.pd.http.HttpApi.Answer;
import java.util.List;

/// Routes for hot Regions and hot stores. A write counts for every peer; a read counts only for the
/// leader, which reports it. Rates are per second. Thread-safe.
final class HotRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Driver driver;

  HotRoutes(Driver driver) {
    this.driver = driver;
  }

  void add(JsonDoor door) {
    door.get("/hotspot/regions/write", ctx -> regions(ctx, Use.WRITE));
    door.get("/hotspot/regions/read", ctx -> regions(ctx, Use.READ));
    door.get("/hotspot/stores", _ -> stores());
  }

  private enum Use {
    WRITE,
    READ;

    double bytes(Rates rates) {
      return this == WRITE ? rates.writtenBytes() : rates.readBytes();
    }

    double keys(Rates rates) {
      return this == WRITE ? rates.writtenKeys() : rates.readKeys();
    }

    boolean isMuch(Rates rates) {
      return this == WRITE ? rates.isWrittenMuch() : rates.isReadMuch();
    }

    boolean takesPart(HotRegion hot, Peer peer) {
      return this == WRITE || hot.region().isLeader(peer);
    }
  }

  private List<HotRegion> hot(Use use) {
    return driver.scheduling(scheduling -> scheduling.hotRegions()).stream()
        .filter(hot -> use.isMuch(hot.rates()))
        .toList();
  }

  private List<Long> present() {
    return driver.stores().stream()
        .filter(store -> store.condition() != Store.Condition.TOMBSTONE)
        .map(Store::id)
        .toList();
  }

  private Answer regions(ServiceRequestContext context, Use use) {
    var stores = present();
    var wanted = context.queryParams().getAll("store_id");
    for (var one : wanted) {
      if (!one.matches("[0-9]{1,18}")) {
        throw new IllegalArgumentException("invalid store id: " + one);
      }
      if (!stores.contains(Long.parseLong(one))) {
        return HttpApi.problem(HttpStatus.NOT_FOUND, "store " + one + " not found");
      }
    }
    var hot = hot(use);
    var out = NODES.objectNode();
    var asPeer = out.putObject("as_peer");
    var asLeader = out.putObject("as_leader");
    for (long store : stores) {
      var id = Long.toString(store);
      if (wanted.isEmpty() || wanted.contains(id)) {
        asPeer.set(id, ofStore(store, hot, use, false));
        asLeader.set(id, ofStore(store, hot, use, true));
      }
    }
    return HttpApi.ok(out);
  }

  private static ObjectNode ofStore(long store, List<HotRegion> all, Use use, boolean leadersOnly) {
    double bytes = 0;
    double keys = 0;
    var list = NODES.arrayNode();
    for (var hot : all) {
      var peer = hot.region().region().peerOn(store);
      if (peer != null
          && use.takesPart(hot, peer)
          && (!leadersOnly || hot.region().isLeader(peer))) {
        bytes += use.bytes(hot.rates());
        keys += use.keys(hot.rates());
        list.add(region(hot, peer, use));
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

  private static ObjectNode region(HotRegion hot, Peer peer, Use use) {
    var info = hot.region();
    var out = NODES.objectNode().put("store_id", peer.store());
    var stores = out.putArray("stores");
    info.region().peers().forEach(one -> stores.add(one.store()));
    return out.put("is_leader", info.isLeader(peer))
        .put("is_learner", peer.isLearner())
        .put("region_id", info.id())
        .put("hot_degree", hot.periods())
        .put("flow_bytes", use.bytes(hot.rates()))
        .put("flow_keys", use.keys(hot.rates()))
        .put("flow_query", 0)
        .put("anti_count", 0)
        .put("last_update_time", Shapes.time(hot.updatedMillis()));
  }

  private Answer stores() {
    var out = NODES.objectNode();
    putStores(out, "write", Use.WRITE);
    putStores(out, "read", Use.READ);
    return HttpApi.ok(out);
  }

  private void putStores(ObjectNode out, String name, Use use) {
    var hot = hot(use);
    var bytes = out.putObject("bytes-" + name + "-rate");
    var keys = out.putObject("keys-" + name + "-rate");
    for (long store : present()) {
      var sums = ofStore(store, hot, use, false);
      bytes.set(Long.toString(store), sums.get("store_bytes"));
      keys.set(Long.toString(store), sums.get("store_keys"));
    }
  }
}
