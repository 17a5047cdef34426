package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;
import static dev.cairn.pd.api.http.HttpApi.API;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.net.json.Json;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.StoreChangeResult;
import dev.cairn.pd.cluster.StoreEvent;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreLimitType;
import dev.cairn.pd.cluster.StoreLimiter;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreTuning;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Routes for stores:
///
/// ```
/// GET    /stores [?state=0|1|2]          all but tombstones, or those in that state
/// GET    /stores/check ?state=Up         by state name
/// GET    /store/{id}
/// DELETE /store/{id} [?force]            sets it Offline; with force, its data counts as lost
/// POST   /store/{id}/state ?state=Up     cancels the removal (Offline: as DELETE)
/// POST   /store/{id}/label [?force]      {"zone": "a"}; with force, replaces all labels
/// DELETE /store/{id}/label               "zone"
/// POST   /store/{id}/weight              {"leader": 1, "region": 2}
/// POST   /store/{id}/limit               {"rate": 15, "type": "add-peer"}; no type: both
/// POST   /stores/limit                   the same for all, or only {"labels": {"disk": "hdd"}}
/// GET    /stores/limit
/// DELETE /stores/remove-tombstone
/// ```
///
/// With `?ttlSecond=`, a limit is temporary. Thread-safe.
record StoreRoutes(HttpApi http, PlacementDriver driver, ApiJson apiJson) {
  void register(ServerBuilder server) {
    http.addReadRoute(server, API + "/stores", this::stores);
    http.addReadRoute(server, API + "/stores/check", this::storesByName);
    http.addReadRoute(server, API + "/stores/limit", _ -> limits());
    http.addReadRoute(server, API + "/store/{id}", this::store);
    http.addWriteRoute(
        server, HttpMethod.DELETE, API + "/store/{id}", (context, _) -> remove(context));
    http.addWriteRoute(
        server, HttpMethod.POST, API + "/store/{id}/state", (context, _) -> setState(context));
    http.addWriteRoute(server, HttpMethod.POST, API + "/store/{id}/label", this::setLabels);
    http.addWriteRoute(server, HttpMethod.DELETE, API + "/store/{id}/label", this::deleteLabel);
    http.addWriteRoute(server, HttpMethod.POST, API + "/store/{id}/weight", this::setWeights);
    http.addWriteRoute(server, HttpMethod.POST, API + "/store/{id}/limit", this::setLimit);
    http.addWriteRoute(server, HttpMethod.POST, API + "/stores/limit", this::setAllLimits);
    http.addWriteRoute(
        server, HttpMethod.DELETE, API + "/stores/remove-tombstone", (_, _) -> removeTombstones());
  }

  // Queries

  private JsonResponse stores(ServiceRequestContext context) {
    var requested = context.queryParams().getAll("state");
    if (requested.isEmpty()) {
      return list(store -> store.condition() != StoreInfo.Condition.TOMBSTONE);
    }
    return list(store ->
        requested.contains(String.valueOf(MetapbCodec.toProto(store.meta()).getStateValue())));
  }

  private JsonResponse storesByName(ServiceRequestContext context) {
    var requested = EnumSet.noneOf(StoreInfo.Condition.class);
    for (var name : context.queryParams().getAll("state")) {
      requested.add(condition(name));
    }
    return list(store -> requested.contains(store.condition()));
  }

  private static StoreInfo.Condition condition(String name) {
    for (var condition : StoreInfo.Condition.values()) {
      if (condition.label().equalsIgnoreCase(name)) {
        return condition;
      }
    }
    var names =
        Arrays.stream(StoreInfo.Condition.values())
            .map(StoreInfo.Condition::label)
            .collect(Collectors.joining(", "));
    throw new IllegalArgumentException("unknown state '" + name + "'; must be one of " + names);
  }

  private JsonResponse list(Predicate<StoreInfo> filter) {
    return HttpApi.ok(apiJson.stores(driver.stores().stream().filter(filter).toList()));
  }

  private JsonResponse store(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    var store = driver.store(id);
    if (store != null) {
      return HttpApi.ok(apiJson.store(store));
    }
    boolean purged = driver.withCluster(cluster -> cluster.stores().isPurged(id));
    return HttpApi.error(
        HttpStatus.NOT_FOUND,
        new StoreChangeResult.Unknown(id).message() + (purged ? ": removed (tombstone)" : ""));
  }

  private JsonResponse limits() {
    var out = JsonNodeFactory.instance.objectNode();
    for (StoreInfo store : driver.stores()) {
      if (store.condition() != StoreInfo.Condition.TOMBSTONE) {
        var entry = out.putObject(Long.toString(store.id()));
        for (StoreLimitType limitType : StoreLimitType.values()) {
          entry.putPOJO(limitType.text(), ApiJson.number(store.tuning().limit(limitType)));
        }
      }
    }
    return HttpApi.ok(out);
  }

  // Updates

  private static JsonResponse toResponse(StoreChangeResult outcome, String successMessage) {
    return switch (outcome) {
      case StoreChangeResult.Done _ -> HttpApi.ok(successMessage);
      case StoreChangeResult.Unknown unknown ->
          HttpApi.error(HttpStatus.NOT_FOUND, unknown.message());
      case StoreChangeResult.Removed removed -> HttpApi.error(HttpStatus.GONE, removed.message());
      case StoreChangeResult.Refused refused ->
          HttpApi.error(HttpStatus.BAD_REQUEST, refused.message());
    };
  }

  private JsonResponse remove(ServiceRequestContext context) {
    boolean force = context.queryParams().contains("force");
    return toResponse(
        remove(HttpApi.longPathParam(context, "id"), force), "The store is set as Offline.");
  }

  private StoreChangeResult remove(long id, boolean force) {
    return driver.withCoordinator(scheduling -> scheduling.removals().remove(id, force));
  }

  private JsonResponse setState(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    var state = context.queryParams().get("state", "");
    var outcome =
        switch (state.toLowerCase(Locale.ROOT)) {
          case "up" ->
              driver.withCluster(
                  cluster -> cluster.stores().applyEvent(id, StoreEvent.DELETE_CANCELLED));
          case "offline" -> remove(id, false);
          default ->
              throw new IllegalArgumentException(
                  "invalid state '" + state + "': it must be Up or Offline");
        };
    return toResponse(outcome, "The store's state is updated.");
  }

  private JsonResponse setLabels(ServiceRequestContext context, String body) {
    long id = HttpApi.longPathParam(context, "id");
    boolean replace = context.queryParams().contains("force");
    var labels = new ArrayList<StoreMeta.Label>();
    parse(body)
        .properties()
        .forEach(entry -> {
          var value = entry.getValue().asText();
          LabelSyntax.checkKey(entry.getKey());
          LabelSyntax.checkValue(value);
          labels.add(new StoreMeta.Label(entry.getKey(), value));
        });
    return toResponse(
        driver.withCluster(cluster -> cluster.stores().setLabels(id, labels, replace)),
        "The store's label is updated.");
  }

  private JsonResponse deleteLabel(ServiceRequestContext context, String body) {
    long id = HttpApi.longPathParam(context, "id");
    var key = parse(body).asText();
    LabelSyntax.checkKey(key);
    var outcome =
        driver.withCluster(cluster -> {
          var store = cluster.stores().get(id);
          List<StoreMeta.Label> others =
              store == null
                  ? List.of()
                  : store.meta().labels().stream()
                      .filter(label -> !label.key().equals(key))
                      .toList();
          return cluster.stores().setLabels(id, others, true);
        });
    return toResponse(outcome, "The label " + key + " is deleted for store " + id + ".");
  }

  private JsonResponse setWeights(ServiceRequestContext context, String body) {
    var weights = parse(body);
    double leader = number(weights, "leader", "leader weight unset");
    double region = number(weights, "region", "region weight unset");
    return updateTuning(
        context, tuning -> tuning.withWeights(leader, region), "The store's weight is updated.");
  }

  private JsonResponse setLimit(ServiceRequestContext context, String body) {
    var limit = parse(body);
    double rate = rate(limit);
    var types = limitTypes(limit);
    long id = HttpApi.longPathParam(context, "id");
    var ttl = HttpApi.ttl(context);
    if (ttl != null && driver.store(id) != null) {
      setTemporaryLimit(id, types, rate, ttl);
      return HttpApi.ok("The store's limit is updated.");
    }
    return updateTuning(context, withLimits(types, rate), "The store's limit is updated.");
  }

  private static UnaryOperator<StoreTuning> withLimits(Set<StoreLimitType> types, double rate) {
    return tuning -> {
      var next = tuning;
      for (StoreLimitType limitType : types) {
        next = next.withLimit(limitType, rate);
      }
      return next;
    };
  }

  private void setTemporaryLimit(long store, Set<StoreLimitType> types, double rate, Duration ttl) {
    driver.withCluster(cluster -> {
      types.forEach(
          limitType -> cluster.stores().limits().setLimitWithTtl(store, limitType, rate, ttl));
      return types;
    });
  }

  private JsonResponse updateTuning(
      ServiceRequestContext context, UnaryOperator<StoreTuning> change, String successMessage) {
    long id = HttpApi.longPathParam(context, "id");
    return toResponse(
        driver.withCluster(cluster -> cluster.stores().updateTuning(id, change)), successMessage);
  }

  private JsonResponse setAllLimits(ServiceRequestContext context, String body) {
    var limit = parse(body);
    double rate = rate(limit);
    var types = limitTypes(limit);
    var labels = limit.path("labels");
    var ttl = HttpApi.ttl(context);
    if (ttl != null) {
      checkArgument(labels.isEmpty(), "labels cannot be combined with ttlSecond");
      setTemporaryLimit(StoreLimiter.ALL, types, rate, ttl);
    } else if (labels.isEmpty()) {
      driver.withCluster(cluster -> {
        types.forEach(limitType -> cluster.stores().limits().setAllStoresLimit(limitType, rate));
        return types;
      });
    } else {
      setLimitsByLabel(labels, withLimits(types, rate));
    }
    return HttpApi.ok("Set store limit successfully.");
  }

  /// Updates the stores that have at least one of the labels.
  private void setLimitsByLabel(JsonNode labels, UnaryOperator<StoreTuning> change) {
    driver.withCluster(cluster -> {
      var stores = cluster.stores();
      for (StoreInfo store : stores.all()) {
        if (store.meta().labels().stream()
            .anyMatch(label -> labels.path(label.key()).asText("").equals(label.value()))) {
          stores.updateTuning(store.id(), change);
        }
      }
      return stores;
    });
  }

  private JsonResponse removeTombstones() {
    var remaining = driver.withCluster(cluster -> cluster.purgeTombstones());
    return remaining.isEmpty()
        ? HttpApi.ok("Remove tombstone successfully.")
        : HttpApi.error(
            HttpStatus.INTERNAL_SERVER_ERROR,
            "failed stores: "
                + remaining.stream().map(String::valueOf).collect(Collectors.joining(", "))
                + " (Regions still have replicas there; try again once PD has replaced them)");
  }

  // Request bodies

  private JsonNode parse(String body) {
    try {
      return Json.MAPPER.readTree(body);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the body must be JSON: " + e.getOriginalMessage(), e);
    }
  }

  private static double number(JsonNode body, String name, String missingMessage) {
    var value = body.path(name);
    if (value.isMissingNode()) {
      throw new IllegalArgumentException(missingMessage);
    }
    checkArgument(value.isNumber(), "%s must be a number, not %s", name, value);
    return value.asDouble();
  }

  private static double rate(JsonNode body) {
    double rate = number(body, "rate", "rate unset");
    checkArgument(rate > 0, "invalid rate which should be larger than 0");
    return rate;
  }

  private static Set<StoreLimitType> limitTypes(JsonNode body) {
    var type = body.path("type").asText("");
    if (type.isEmpty()) {
      return EnumSet.allOf(StoreLimitType.class);
    }
    for (StoreLimitType limitType : StoreLimitType.values()) {
      if (limitType.text().equals(type)) {
        return EnumSet.of(limitType);
      }
    }
    throw new IllegalArgumentException(
        "unknown type '" + type + "'; must be one of add-peer, remove-peer");
  }
}
