package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigDialect;
import dev.cairn.net.pdapi.UnsafeRecoveryResponse;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.unsaferecovery.RecoveryPlanFormatter;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryController;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryPlan;
import dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryProgress;
import java.util.Locale;
import java.util.Map;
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
record UnsafeRecoveryRoutes(PlacementDriver driver, ApiJson apiJson) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String UNSAFE = "/admin/unsafe/remove-failed-stores";

  void register(JsonRouter router) {
    router.get(
        "/regions/check/no-quorum",
        _ -> HttpApi.ok(apiJson.regions(driver.regionsWithoutQuorum())));
    router.get(UNSAFE + "/plan", this::plan);
    router.get(
        UNSAFE + "/show",
        _ -> HttpApi.ok(stages(driver.withUnsafeRecovery(UnsafeRecoveryController::progress))));
    router.post(UNSAFE, (_, body) -> start(body));
  }

  private JsonResponse plan(ServiceRequestContext context) {
    var text = context.queryParams().get("stores", "");
    if (text.isEmpty()) {
      return HttpApi.ok(describe(driver.withUnsafeRecovery(UnsafeRecoveryController::progress)));
    }
    var stores = new TreeSet<Long>();
    for (var item : text.split(",", -1)) {
      checkArgument(item.matches("[0-9]{1,18}"), "stores must be ids like 4,5, not '%s'", text);
      stores.add(Long.parseLong(item));
    }
    return driver.withUnsafeRecovery(recovery -> {
      validate(recovery, stores);
      recovery.startDryRun(stores);
      return HttpApi.ok(describe(recovery.progress()));
    });
  }

  private JsonResponse start(JsonNode body) {
    if (body.path("auto-detect").asBoolean() && !body.has("stores")) {
      throw new IllegalArgumentException(
          "auto-detect is not supported; give the ids of the failed stores");
    }
    var stores = new TreeSet<Long>();
    for (var item : body.path("stores")) {
      checkArgument(item.canConvertToLong(), "stores must be ids like [4, 5], not %s", item);
      stores.add(item.asLong());
    }
    driver.withUnsafeRecovery(recovery -> {
      validate(recovery, stores);
      recovery.start(stores);
      return stores;
    });
    var ignored =
        body.propertyStream().map(Map.Entry::getKey).filter(key -> !key.equals("stores")).toList();
    var warning = ignored.isEmpty() ? "" : " Warning: " + ConfigDialect.warning(ignored);
    return HttpApi.ok("Request has been accepted." + warning);
  }

  private static void validate(UnsafeRecoveryController recovery, Set<Long> stores) {
    recovery
        .validateFailedStores(stores)
        .ifPresent(reason -> {
          throw new IllegalArgumentException(reason);
        });
  }

  private static UnsafeRecoveryResponse describe(UnsafeRecoveryProgress progress) {
    var plan = progress.plan();
    return new UnsafeRecoveryResponse(
        progress.state().name().toLowerCase(Locale.ROOT),
        progress.failedStores().stream().sorted().toList(),
        progress.awaited().stream().sorted().toList(),
        progress.done(),
        plan == null
            ? null
            : plan.survivors().stream().map(UnsafeRecoveryRoutes::survivor).toList(),
        plan == null ? null : plan.holes().stream().map(UnsafeRecoveryRoutes::range).toList());
  }

  private static UnsafeRecoveryResponse.Survivor survivor(UnsafeRecoveryPlan.Survivor survivor) {
    var region = survivor.region();
    return new UnsafeRecoveryResponse.Survivor(
        ApiJson.hex(region.range().start()),
        ApiJson.hex(region.range().end()),
        region.id(),
        survivor.chosen().store(),
        survivor.chosen().lastTerm(),
        survivor.chosen().lastIndex(),
        RecoveryPlanFormatter.describe(survivor));
  }

  private static UnsafeRecoveryResponse.Range range(KeyRange range) {
    return new UnsafeRecoveryResponse.Range(ApiJson.hex(range.start()), ApiJson.hex(range.end()));
  }

  /// Upstream's format: stages with a title, a time and detail lines.
  private ArrayNode stages(UnsafeRecoveryProgress progress) {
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
    var stage = out.addObject().put("info", title).put("time", apiJson.now());
    if (progress.state() == UnsafeRecoveryProgress.State.RUNNING
        || progress.state() == UnsafeRecoveryProgress.State.FINISHED) {
      var details = stage.putArray("details");
      details.add("failed stores: " + new TreeSet<>(progress.failedStores()));
      progress.awaited().stream()
          .sorted()
          .forEach(store -> details.add("store " + store + " has yet to report"));
      progress.done().forEach(details::add);
    }
    return out;
  }
}
