package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.HttpApi.pathParam;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.config.ConfigText;
import dev.cairn.net.pdapi.OperatorResponse;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.OperatorRequestResult;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Routes for operators and schedulers. Thread-safe.
record SchedulingRoutes(PlacementDriver driver, Consumer<List<ScheduleCommand>> commandSender) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  void register(JsonRouter router) {
    router.get("/operators", this::operators);
    router.get("/operators/records", this::history);
    router.get("/operators/{id}", this::operator);
    router.post("/operators", (_, body) -> addOperator(body));
    router.delete("/operators/{id}", this::cancel);

    router.post("/schedulers", (_, body) -> addScheduler(body));
    router.post("/schedulers/{name}", this::pause);
    router.delete("/schedulers/{name}", this::removeScheduler);

    new CheckerRoutes(driver).register(router);

    var settings = "/scheduler-config/{name}";
    router.get(settings, this::settings);
    router.get(settings + "/list", this::settings);
    router.post(settings + "/config", this::updateSettings);
    router.delete(
        settings + "/delete/{id}",
        ctx -> removeStore(pathParam(ctx, "name"), HttpApi.longPathParam(ctx, "id")));
  }

  /// The running operators, filtered by the `kind` parameters if there are any.
  private JsonResponse operators(ServiceRequestContext context) {
    var query = context.queryParams();
    var kinds = query.getAll("kind");
    var out = NODES.arrayNode();
    for (var running : driver.withCoordinator(scheduling -> scheduling.operators().all())) {
      var operatorKinds = List.of(running.operator().kind().text().split(","));
      if (kinds.isEmpty() || kinds.stream().anyMatch(operatorKinds::contains)) {
        out.addPOJO(query.contains("object") ? describe(running) : text(running));
      }
    }
    return HttpApi.ok(out);
  }

  private JsonResponse operator(ServiceRequestContext context) {
    long region = HttpApi.longPathParam(context, "id");
    var status = driver.operator(region);
    if (status == null) {
      return HttpApi.error(HttpStatus.NOT_FOUND, "region " + region + " has no recent operator");
    }
    return context.queryParams().contains("object")
        ? HttpApi.ok(describe(status))
        : HttpApi.ok("status: " + status.state() + ", operator: " + text(status));
  }

  /// The operators that have ended since the Unix time in the parameter `from`.
  private JsonResponse history(ServiceRequestContext context) {
    var from = context.queryParams().get("from", "0");
    if (!from.matches("[0-9]{1,15}")) {
      throw new IllegalArgumentException("from must be a Unix time in seconds, not '" + from + "'");
    }
    long fromMillis = TimeUnit.SECONDS.toMillis(Long.parseLong(from));
    var out = NODES.arrayNode();
    for (var ended : driver.withCoordinator(scheduling -> scheduling.operators().history())) {
      if (ended.endedMillis() >= fromMillis) {
        out.add(
            "%s %s (finishAt:%s, duration:%s)"
                .formatted(
                    text(ended.status()),
                    ended.status().state(),
                    ApiJson.formatTime(ended.endedMillis()),
                    UnitFormat.duration(ended.elapsed())));
      }
    }
    return HttpApi.ok(out);
  }

  private static String text(OperatorStatus status) {
    var operator = status.operator();
    return "%s {%s} (kind:%s, region:%d(%d, %d), timeout:[%s])"
        .formatted(
            operator.description(),
            steps(status),
            operator.kind().text(),
            operator.regionId(),
            operator.originEpoch().version(),
            operator.originEpoch().confVer(),
            UnitFormat.duration(operator.timeout()));
  }

  private static String steps(OperatorStatus status) {
    return String.join(", ", status.operator().steps().stream().map(String::valueOf).toList());
  }

  private static OperatorResponse describe(OperatorStatus status) {
    var operator = status.operator();
    return new OperatorResponse(
        operator.description(),
        steps(status),
        operator.regionId(),
        OperatorCodes.of(operator.kind()),
        operator.kind().text(),
        UnitFormat.duration(operator.timeout()),
        OperatorCodes.of(status.state()),
        status.state().name(),
        new RegionResponse.Epoch(
            operator.originEpoch().confVer(), operator.originEpoch().version()),
        status.reason());
  }

  private JsonResponse addOperator(JsonNode body) {
    return switch (OperatorRequestHandler.execute(body, driver)) {
      case OperatorRequestResult.Accepted(var command) -> {
        if (command != null) {
          commandSender.accept(List.of(command));
        }
        yield HttpApi.ok("The operator is created.");
      }
      case OperatorRequestResult.Refused(var reason) ->
          HttpApi.error(HttpStatus.BAD_REQUEST, reason);
      case OperatorRequestResult.UnknownRegion(var id) ->
          HttpApi.error(HttpStatus.NOT_FOUND, "region " + id + " not found");
    };
  }

  private JsonResponse cancel(ServiceRequestContext context) {
    long region = HttpApi.longPathParam(context, "id");
    boolean wasRunning =
        driver.withCoordinator(scheduling -> {
          boolean busy = scheduling.operators().hasOperator(region);
          scheduling.operators().cancel(region, "admin stop");
          return busy;
        });
    return wasRunning
        ? HttpApi.ok("The pending operator is canceled.")
        : HttpApi.error(HttpStatus.NOT_FOUND, "region " + region + " has no operator");
  }

  private JsonResponse addScheduler(JsonNode body) {
    if (!(body instanceof ObjectNode object)) {
      throw new IllegalArgumentException("the body must be an object with the scheduler's name");
    }
    SchedulerRequestHandler.addScheduler(object, driver);
    return HttpApi.ok("The scheduler is created.");
  }

  /// For a per-store scheduler, a name that ends in a store id removes only that store.
  private JsonResponse removeScheduler(ServiceRequestContext context) {
    var name = pathParam(context, "name");
    int dash = name.lastIndexOf('-');
    var store = name.substring(dash + 1);
    if (dash > 0 && store.matches("[0-9]{1,18}")) {
      var baseName = name.substring(0, dash);
      if (SchedulerType.of(baseName).hasStoreList()) {
        return removeStore(baseName, Long.parseLong(store));
      }
    }
    return driver.withCoordinator(scheduling -> scheduling.schedulers().remove(name))
        ? HttpApi.ok("The scheduler is removed.")
        : notFound(name);
  }

  private JsonResponse removeStore(String name, long store) {
    return driver.withCoordinator(scheduling -> scheduling.schedulers().removeStore(name, store))
        ? HttpApi.ok("The scheduler is removed.")
        : notFound(name + " for store " + store);
  }

  private JsonResponse pause(ServiceRequestContext context, JsonNode body) {
    var delay = body.path("delay");
    if (!delay.canConvertToInt() || delay.asLong() < 0) {
      throw new IllegalArgumentException(
          "delay must be a number of seconds; 0 resumes the scheduler");
    }
    var name = pathParam(context, "name");
    var duration = Duration.ofSeconds(delay.asLong());
    return driver.withCoordinator(scheduling -> scheduling.schedulers().pause(name, duration))
        ? HttpApi.ok("Pause or resume the scheduler successfully.")
        : notFound(name);
  }

  private JsonResponse settings(ServiceRequestContext context) {
    var name = pathParam(context, "name");
    var settings = settings(name);
    return settings == null
        ? notFound(name)
        : HttpApi.ok(SchedulerRequestHandler.configToJson(name, settings));
  }

  private @Nullable Record settings(String name) {
    return driver
        .withCoordinator(scheduling ->
            Optional.ofNullable(scheduling.schedulers().get(name))
                .<Record>map(scheduler -> scheduler.settings().get()))
        .orElse(null);
  }

  private JsonResponse updateSettings(ServiceRequestContext context, JsonNode body) {
    var name = pathParam(context, "name");
    var settings = settings(name);
    if (settings == null) {
      return notFound(name);
    }
    if (body.has("store_id")) {
      SchedulerRequestHandler.addStore(name, body, driver);
    } else {
      var current = ConfigText.toMap(settings);
      requireKnown(name, body, current.keySet());
      var changes = ConfigJson.fromJson(body, current);
      driver.withCoordinator(scheduling -> scheduling.schedulers().add(name, changes));
    }
    return HttpApi.ok("Config is updated.");
  }

  private static void requireKnown(String scheduler, JsonNode changes, Set<String> known) {
    for (var change : changes.properties()) {
      if (!known.contains(change.getKey())) {
        throw new IllegalArgumentException(
            "%s is not supported by %s, whose settings are %s"
                .formatted(change.getKey(), scheduler, String.join(", ", known)));
      }
    }
  }

  private static JsonResponse notFound(String scheduler) {
    return HttpApi.error(HttpStatus.NOT_FOUND, "scheduler " + scheduler + " is not enabled");
  }
}
