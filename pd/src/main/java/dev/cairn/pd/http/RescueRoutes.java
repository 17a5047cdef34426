package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.rescue.Descriptions;
import dev.cairn.pd.rescue.Progress;
import dev.cairn.pd.rescue.Rescue;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Routes for unsafe recovery and for listing Regions without a quorum:
///
/// ```
/// GET  /regions/check/no-quorum
/// GET  /admin/unsafe/remove-failed-stores/plan ?stores=4,5    dry run; poll until it is ready
/// POST /admin/unsafe/remove-failed-stores                     {"stores": [4, 5]}: starts recovery
/// GET  /admin/unsafe/remove-failed-stores/show                progress
/// ```
///
/// Thread-safe.
final class RescueRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String UNSAFE = "/admin/unsafe/remove-failed-stores";

  private final Driver driver;
  private final Shapes shapes;

  RescueRoutes(Driver driver, Shapes shapes) {
    this.driver = driver;
    this.shapes = shapes;
  }

  void add(JsonDoor door) {
    door.get("/regions/check/no-quorum", _ -> HttpApi.ok(shapes.regions(driver.withoutQuorum())));
    door.get(UNSAFE + "/plan", this::plan);
    door.get(UNSAFE + "/show", _ -> HttpApi.ok(stages(driver.rescue(Rescue::progress))));
    door.post(UNSAFE, (_, form) -> begin(form));
  }

  private Answer plan(ServiceRequestContext context) {
    var text = context.queryParams().get("stores", "");
    if (text.isEmpty()) {
      return HttpApi.ok(shape(driver.rescue(Rescue::progress)));
    }
    var stores = new TreeSet<Long>();
    for (var one : text.split(",", -1)) {
      if (!one.matches("[0-9]{1,18}")) {
        throw new IllegalArgumentException("stores must be ids like 4,5, not '" + text + "'");
      }
      stores.add(Long.parseLong(one));
    }
    return HttpApi.ok(
        driver.rescue(rescue -> {
          refuse(rescue, stores);
          rescue.suppose(stores);
          return shape(rescue.progress());
        }));
  }

  private Answer begin(JsonNode form) {
    var stores = new TreeSet<Long>();
    for (var one : form.path("stores")) {
      if (!one.canConvertToLong()) {
        throw new IllegalArgumentException("stores must be ids like [4, 5], not " + one);
      }
      stores.add(one.asLong());
    }
    driver.rescue(rescue -> {
      refuse(rescue, stores);
      rescue.begin(stores);
      return stores;
    });
    return HttpApi.ok(TextNode.valueOf("Request has been accepted."));
  }

  private static void refuse(Rescue rescue, Set<Long> stores) {
    rescue
        .refuse(stores)
        .ifPresent(reason -> {
          throw new IllegalArgumentException(reason);
        });
  }

  private static ObjectNode shape(Progress progress) {
    var out = NODES.objectNode().put("state", progress.state().name().toLowerCase(Locale.ROOT));
    progress.lost().stream().sorted().forEach(out.putArray("stores")::add);
    progress.awaited().stream().sorted().forEach(out.putArray("awaited")::add);
    progress.done().forEach(out.putArray("done")::add);
    var plan = progress.plan();
    if (plan == null) {
      return out;
    }
    var regions = out.putArray("regions");
    for (var survivor : plan.survivors()) {
      range(regions.addObject(), survivor.region().range())
          .put("id", survivor.region().id())
          .put("store_id", survivor.chosen().store())
          .put("last_term", survivor.chosen().lastTerm())
          .put("last_index", survivor.chosen().lastIndex())
          .put("what", Descriptions.of(survivor));
    }
    var empty = out.putArray("empty");
    plan.holes().forEach(hole -> range(empty.addObject(), hole));
    return out;
  }

  private static ObjectNode range(ObjectNode out, KeyRange range) {
    var hex = HexFormat.of().withUpperCase();
    return out.put("start_key", hex.formatHex(range.start().bytes()))
        .put("end_key", hex.formatHex(range.end().bytes()));
  }

  /// Upstream's format: stages with a title, a time and detail lines.
  private ArrayNode stages(Progress progress) {
    var out = NODES.arrayNode();
    var plan = progress.plan();
    var title =
        switch (progress.state()) {
          case NONE, PLANNED -> "No on-going recovery.";
          case RUNNING ->
              plan == null
                  ? "Unsafe recovery enters collect report stage"
                  : "Unsafe recovery in progress: %d Regions remaining".formatted(plan.size());
          case FINISHED -> "Unsafe recovery finished";
        };
    var stage = out.addObject().put("info", title).put("time", shapes.now());
    if (progress.state() == Progress.State.RUNNING || progress.state() == Progress.State.FINISHED) {
      var details = stage.putArray("details");
      details.add("failed stores: " + new TreeSet<>(progress.lost()));
      progress.awaited().stream()
          .sorted()
          .forEach(store -> details.add("store " + store + " has yet to report"));
      progress.done().forEach(details::add);
    }
    return out;
  }
}
