package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Routes that look up Regions by id, key, range or store, list unhealthy ones ([RegionChecks]) or
/// the top ones by a statistic, and report totals. Thread-safe.
final class RegionRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final String BY_KEY = "/region/key/";
  private static final int LIMIT_USUAL = 16;
  private static final int LIMIT_MAX = 10_240;

  private final Driver driver;
  private final Shapes shapes;

  RegionRoutes(Driver driver, Shapes shapes) {
    this.driver = driver;
    this.shapes = shapes;
  }

  void add(JsonDoor door) {
    door.get("/region/id/{id}", this::byId);
    door.get(BY_KEY + "*", this::byKey);
    door.get("/regions", _ -> answer(all()));
    door.get("/regions/count", _ -> count());
    door.get("/regions/key", this::from);
    door.get("/regions/store/{id}", this::ofStore);
    door.get("/regions/sibling/{id}", this::beside);
    door.get("/regions/range-holes", _ -> holes());
    door.get("/stats/region", this::sums);

    for (String name : RegionChecks.NAMES) {
      door.get(
          "/regions/check/" + name,
          _ -> answer(all().stream().filter(RegionChecks.of(driver).named(name)).toList()));
    }
    door.get("/regions/check/hist-size", ctx -> histogram(ctx, 1, RegionRoutes::mebibytes));
    door.get(
        "/regions/check/hist-keys",
        ctx -> histogram(ctx, 1000, info -> info.traffic().approximateKeys()));

    most(door, "writeflow", info -> info.traffic().bytesWritten());
    most(door, "readflow", info -> info.traffic().bytesRead());
    most(door, "confver", info -> info.region().epoch().confVer());
    most(door, "version", info -> info.region().epoch().version());
    most(door, "size", RegionRoutes::mebibytes);
    most(door, "keys", info -> info.traffic().approximateKeys());
  }

  private void most(JsonDoor door, String what, ToLongFunction<RegionInfo> amount) {
    door.get(
        "/regions/" + what,
        ctx ->
            answer(
                all().stream()
                    .sorted(Comparator.comparingLong(amount).reversed())
                    .limit(limit(ctx))
                    .toList()));
  }

  private static long mebibytes(RegionInfo info) {
    return Sizes.mebibytes(info.traffic().approximateSize());
  }

  private List<RegionInfo> all() {
    return driver.scan(KeyRange.ALL, 0);
  }

  private Answer answer(List<RegionInfo> regions) {
    return HttpApi.ok(shapes.regions(regions));
  }

  private Answer count() {
    return HttpApi.ok(NODES.objectNode().put("count", driver.regionCount()).putNull("regions"));
  }

  private Answer byId(ServiceRequestContext context) {
    long id = HttpApi.number(context, "id");
    if (id == 0) {
      throw new IllegalArgumentException("invalid region id");
    }
    return one(driver.region(id), "region " + Long.toUnsignedString(id) + " not found");
  }

  private Answer byKey(ServiceRequestContext context) {
    var escaped = context.path().substring((HttpApi.API + BY_KEY).length());
    var key = QueryKeys.of(context).key(escaped);
    return one(driver.regionOf(key), "region not found for key " + key);
  }

  private Answer one(@Nullable RegionInfo info, String otherwise) {
    return info == null
        ? HttpApi.problem(HttpStatus.NOT_FOUND, otherwise)
        : HttpApi.ok(shapes.region(info));
  }

  private Answer from(ServiceRequestContext context) {
    var keys = QueryKeys.of(context);
    var range = new KeyRange(keys.named("key"), keys.named("end_key"));
    return answer(driver.scan(range, limit(context)));
  }

  private static int limit(ServiceRequestContext context) {
    long limit = number(context, "limit", LIMIT_USUAL);
    return limit < 1 ? LIMIT_MAX : (int) Math.min(limit, LIMIT_MAX);
  }

  private static long number(ServiceRequestContext context, String name, long usual) {
    var text = context.queryParams().get(name, "");
    try {
      return text.isEmpty() ? usual : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + " must be a number, not '" + text + "'", e);
    }
  }

  private Answer ofStore(ServiceRequestContext context) {
    long store = HttpApi.number(context, "id");
    return answer(all().stream().filter(info -> info.region().peerOn(store) != null).toList());
  }

  private Answer beside(ServiceRequestContext context) {
    long id = HttpApi.number(context, "id");
    var region = driver.region(id);
    if (region == null) {
      return HttpApi.problem(
          HttpStatus.NOT_FOUND, "region " + Long.toUnsignedString(id) + " not found");
    }
    var range = region.region().range();
    var before = driver.regionBefore(range.start());
    var behind = range.end().isEmpty() ? null : driver.regionOf(range.end());
    return answer(Stream.of(before, behind).filter(Objects::nonNull).toList());
  }

  /// The key ranges that no known Region covers, as pairs of keys.
  private Answer holes() {
    var out = NODES.arrayNode();
    var end = Key.EMPTY;
    boolean endless = false;
    for (var info : all()) {
      var range = info.region().range();
      if (!range.start().equals(end)) {
        out.addArray().add(hex(end)).add(hex(range.start()));
      }
      end = range.end();
      endless = end.isEmpty();
    }
    if (!endless) {
      out.addArray().add(hex(end)).add("");
    }
    return HttpApi.ok(out);
  }

  private static String hex(Key key) {
    return HEX.formatHex(key.bytes());
  }

  /// A histogram of Regions whose bucket width is the `bound` parameter, but at least `least`.
  private Answer histogram(
      ServiceRequestContext context, long least, ToLongFunction<RegionInfo> amount) {
    long bound = Math.max(least, number(context, "bound", least));
    var counts = new TreeMap<Long, Integer>();
    all().forEach(info -> counts.merge(amount.applyAsLong(info) / bound, 1, Integer::sum));
    var out = NODES.arrayNode();
    counts.forEach((step, count) ->
        out.addObject()
            .put("start", step * bound)
            .put("end", (step + 1) * bound - 1)
            .put("count", count));
    return HttpApi.ok(out);
  }

  private Answer sums(ServiceRequestContext context) {
    var keys = QueryKeys.of(context);
    var range = new KeyRange(keys.named("start_key"), keys.named("end_key"));
    return HttpApi.ok(RegionSums.of(driver.scan(range, 0)));
  }
}
