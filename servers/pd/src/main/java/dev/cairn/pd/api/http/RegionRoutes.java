package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.keyspace.KeyspaceRanges;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Routes that look up Regions by id, key, range, store or keyspace, list unhealthy ones
/// ([RegionHealthClassifier]) or the top ones by a statistic, and report totals. Thread-safe.
record RegionRoutes(PlacementDriver driver, KeyspaceManager keyspaces, ApiJson apiJson) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String BY_KEY = "/region/key/";
  private static final int LIMIT_DEFAULT = 16;
  private static final int LIMIT_MAX = 10_240;

  void register(JsonRouter router) {
    router.get("/region/id/{id}", this::byId);
    router.get(BY_KEY + "*", this::byKey);
    router.get("/regions", _ -> regionList(all()));
    router.get("/regions/count", _ -> count());
    router.get("/regions/key", this::scan);
    router.get("/regions/store/{id}", this::byStore);
    router.get("/regions/keyspace/id/{id}", this::byKeyspace);
    router.get("/regions/sibling/{id}", this::siblings);
    router.get("/regions/range-holes", _ -> holes());
    router.get("/regions/replicated", this::replicated);
    router.get("/stats/region", this::stats);

    for (String name : RegionHealthClassifier.NAMES) {
      router.get(
          "/regions/check/" + name,
          _ ->
              regionList(
                  all().stream()
                      .filter(RegionHealthClassifier.of(driver).predicate(name))
                      .toList()));
    }
    router.get("/regions/check/hist-size", ctx -> histogram(ctx, 1, RegionRoutes::mebibytes));
    router.get(
        "/regions/check/hist-keys",
        ctx -> histogram(ctx, 1000, info -> info.traffic().approximateKeys()));

    registerTopN(router, "writeflow", info -> info.traffic().bytesWritten());
    registerTopN(router, "readflow", info -> info.traffic().bytesRead());
    registerTopN(router, "confver", info -> info.region().epoch().confVer());
    registerTopN(router, "version", info -> info.region().epoch().version());
    registerTopN(router, "size", RegionRoutes::mebibytes);
    registerTopN(router, "keys", info -> info.traffic().approximateKeys());
  }

  private void registerTopN(JsonRouter router, String name, ToLongFunction<RegionInfo> metric) {
    router.get(
        "/regions/" + name,
        ctx ->
            regionList(
                all().stream()
                    .sorted(Comparator.comparingLong(metric).reversed())
                    .limit(limit(ctx))
                    .toList()));
  }

  private static long mebibytes(RegionInfo info) {
    return UnitFormat.mebibytes(info.traffic().approximateSize());
  }

  private List<RegionInfo> all() {
    return driver.scan(KeyRange.ALL, 0);
  }

  private JsonResponse regionList(List<RegionInfo> regions) {
    return HttpApi.ok(apiJson.regions(regions));
  }

  private JsonResponse count() {
    return HttpApi.ok(new RegionResponse.Count(driver.regionCount(), null));
  }

  private JsonResponse byId(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    if (id == 0) {
      throw new IllegalArgumentException("invalid region id");
    }
    return regionOrNotFound(
        driver.region(id), "region " + Long.toUnsignedString(id) + " not found");
  }

  private JsonResponse byKey(ServiceRequestContext context) {
    var escaped = context.path().substring((HttpApi.API + BY_KEY).length());
    var key = QueryKeyDecoder.of(context).decode(escaped);
    return regionOrNotFound(driver.regionOf(key), "region not found for key " + key);
  }

  private JsonResponse regionOrNotFound(@Nullable RegionInfo info, String notFoundMessage) {
    return info == null
        ? HttpApi.error(HttpStatus.NOT_FOUND, notFoundMessage)
        : HttpApi.ok(apiJson.region(info));
  }

  private JsonResponse scan(ServiceRequestContext context) {
    var keys = QueryKeyDecoder.of(context);
    var range = new KeyRange(keys.parameter("key"), keys.parameter("end_key"));
    return regionList(driver.scan(range, limit(context)));
  }

  private static int limit(ServiceRequestContext context) {
    long limit = number(context, "limit", LIMIT_DEFAULT);
    return limit < 1 ? LIMIT_MAX : (int) Math.min(limit, LIMIT_MAX);
  }

  private static long number(ServiceRequestContext context, String name, long defaultValue) {
    var text = context.queryParams().get(name, "");
    try {
      return text.isEmpty() ? defaultValue : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be a number, not '" + text + "'", e);
    }
  }

  private JsonResponse byStore(ServiceRequestContext context) {
    long store = HttpApi.longPathParam(context, "id");
    return regionList(all().stream().filter(info -> info.region().peerOn(store) != null).toList());
  }

  /// A Region that covers both of the keyspace's ranges is listed once.
  private JsonResponse byKeyspace(ServiceRequestContext context) {
    int keyspace = KeyspaceRoutes.id(context);
    try {
      var _ = keyspaces.get(keyspace);
    } catch (KeyspaceException e) {
      return HttpApi.error(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
    int limit = limit(context);
    var found = new LinkedHashMap<Long, RegionInfo>();
    for (var range : KeyspaceRanges.of(keyspace)) {
      driver.scan(range, limit).forEach(info -> found.putIfAbsent(info.id(), info));
    }
    return regionList(found.values().stream().limit(limit).toList());
  }

  private JsonResponse siblings(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    var region = driver.region(id);
    if (region == null) {
      return HttpApi.error(
          HttpStatus.NOT_FOUND, "region " + Long.toUnsignedString(id) + " not found");
    }
    var range = region.region().range();
    var previous = driver.regionBefore(range.start());
    var next = range.end().isEmpty() ? null : driver.regionOf(range.end());
    return regionList(Stream.of(previous, next).filter(Objects::nonNull).toList());
  }

  /// The key ranges that no known Region covers, as pairs of keys.
  private JsonResponse holes() {
    var out = NODES.arrayNode();
    var end = Key.EMPTY;
    boolean unbounded = false;
    for (var info : all()) {
      var range = info.region().range();
      if (!range.start().equals(end)) {
        out.addArray().add(ApiJson.hex(end)).add(ApiJson.hex(range.start()));
      }
      end = range.end();
      unbounded = end.isEmpty();
    }
    if (!unbounded) {
      out.addArray().add(ApiJson.hex(end)).add("");
    }
    return HttpApi.ok(out);
  }

  /// A histogram of Regions whose bucket width is the `bound` parameter, but at least `minBound`.
  private JsonResponse histogram(
      ServiceRequestContext context, long minBound, ToLongFunction<RegionInfo> metric) {
    long bound = Math.max(minBound, number(context, "bound", minBound));
    var counts = new TreeMap<Long, Integer>();
    all().forEach(info -> counts.merge(metric.applyAsLong(info) / bound, 1, Integer::sum));
    var out = NODES.arrayNode();
    counts.forEach((bucket, count) ->
        out.addObject()
            .put("start", bucket * bound)
            .put("end", (bucket + 1) * bound - 1)
            .put("count", count));
    return HttpApi.ok(out);
  }

  private JsonResponse replicated(ServiceRequestContext context) {
    var keys = QueryKeyDecoder.ofHex(context);
    var range = new KeyRange(keys.parameter("startKey"), keys.parameter("endKey"));
    return HttpApi.ok(ReplicationProgress.of(driver, range).name());
  }

  private JsonResponse stats(ServiceRequestContext context) {
    var keys = QueryKeyDecoder.of(context);
    var range = new KeyRange(keys.parameter("start_key"), keys.parameter("end_key"));
    var regions = driver.scan(range, 0);
    return HttpApi.ok(
        context.queryParams().contains("use_hot")
            ? RegionStatsAggregator.withRates(
                regions, driver.withCoordinator(scheduling -> scheduling.hotRegions()))
            : RegionStatsAggregator.of(regions));
  }
}
