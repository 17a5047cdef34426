package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.config.ConfigText;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.WishOutcome;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.scheduler.SchedulerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Routes for operators and schedulers. Thread-safe.
final class SchedulingRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Driver driver;
  private final Consumer<List<Order>> orders;

  SchedulingRoutes(Driver driver, Consumer<List<Order>> orders) {
    this.driver = driver;
    this.orders = orders;
  }

  void add(JsonDoor door) {
    door.get("/operators", this::operators);
    door.get("/operators/{id}", this::operator);
    door.post("/operators", (_, form) -> operate(form));
    door.delete("/operators/{id}", this::cancel);

    door.get("/schedulers", this::schedulers);
    door.post("/schedulers", (_, form) -> addScheduler(form));
    door.post("/schedulers/{name}", this::pause);
    door.delete("/schedulers/{name}", this::removeScheduler);

    var settings = "/scheduler-config/{name}";
    door.get(settings, this::settings);
    door.get(settings + "/list", this::settings);
    door.post(settings + "/config", this::change);
    door.delete(settings + "/delete/{id}", ctx -> unchoose(name(ctx), HttpApi.number(ctx, "id")));
  }

  /// The running operators, filtered by the `kind` parameters if there are any.
  private Answer operators(ServiceRequestContext context) {
    var query = context.queryParams();
    var kinds = query.getAll("kind");
    var out = NODES.arrayNode();
    for (var one : driver.scheduling(scheduling -> scheduling.operators().all())) {
      var ofOne = List.of(one.operator().kind().text().split(","));
      if (kinds.isEmpty() || kinds.stream().anyMatch(ofOne::contains)) {
        out.add(query.contains("object") ? object(one) : TextNode.valueOf(text(one)));
      }
    }
    return HttpApi.ok(out);
  }

  private Answer operator(ServiceRequestContext context) {
    long region = HttpApi.number(context, "id");
    var status = driver.operator(region);
    return status == null
        ? HttpApi.problem(HttpStatus.NOT_FOUND, "region " + region + " has no recent operator")
        : HttpApi.ok(
            context.queryParams().contains("object")
                ? object(status)
                : TextNode.valueOf("status: " + status.state() + ", operator: " + text(status)));
  }

  private static String text(OperatorStatus status) {
    var operator = status.operator();
    return "%s {%s} (kind:%s, region:%d(%d, %d), timeout:[%s])"
        .formatted(
            operator.description(),
            steps(status),
            operator.kind().text(),
            operator.regionId(),
            operator.origin().version(),
            operator.origin().confVer(),
            Sizes.duration(operator.timeout()));
  }

  private static String steps(OperatorStatus status) {
    return String.join(", ", status.operator().steps().stream().map(String::valueOf).toList());
  }

  private static ObjectNode object(OperatorStatus status) {
    var operator = status.operator();
    var out =
        NODES
            .objectNode()
            .put("desc", operator.description())
            .put("brief", steps(status))
            .put("region_id", operator.regionId())
            .put("kind", OperatorNumbers.of(operator.kind()))
            .put("kind_name", operator.kind().text())
            .put("timeout", Sizes.duration(operator.timeout()))
            .put("status", OperatorNumbers.of(status.state()))
            .put("status_name", status.state().name());
    out.putObject("region_epoch")
        .put("conf_ver", operator.origin().confVer())
        .put("version", operator.origin().version());
    return status.reason().isEmpty() ? out : out.put("reason", status.reason());
  }

  private Answer operate(JsonNode form) {
    return switch (OperatorForm.carryOut(form, driver)) {
      case WishOutcome.Taken(var order) -> {
        if (order != null) {
          orders.accept(List.of(order));
        }
        yield said("The operator is created.");
      }
      case WishOutcome.Refused(var reason) -> HttpApi.problem(HttpStatus.BAD_REQUEST, reason);
      case WishOutcome.UnknownRegion(var id) ->
          HttpApi.problem(HttpStatus.NOT_FOUND, "region " + id + " not found");
    };
  }

  private Answer cancel(ServiceRequestContext context) {
    long region = HttpApi.number(context, "id");
    boolean ran =
        driver.scheduling(scheduling -> {
          boolean busy = scheduling.operators().isBusy(region);
          scheduling.operators().cancel(region, "admin stop");
          return busy;
        });
    return ran
        ? said("The pending operator is canceled.")
        : HttpApi.problem(HttpStatus.NOT_FOUND, "region " + region + " has no operator");
  }

  private Answer schedulers(ServiceRequestContext context) {
    boolean pausedOnly = "paused".equals(context.queryParams().get("status"));
    return HttpApi.ok(
        driver.scheduling(scheduling -> {
          var schedulers = scheduling.schedulers();
          var out = NODES.arrayNode();
          schedulers.names().stream()
              .sorted()
              .filter(name -> !pausedOnly || schedulers.isPaused(name))
              .forEach(out::add);
          return out;
        }));
  }

  private Answer addScheduler(JsonNode form) {
    if (!(form instanceof ObjectNode object)) {
      throw new IllegalArgumentException("the body must be an object with the scheduler's name");
    }
    SchedulerForm.switchOn(object, driver);
    return said("The scheduler is created.");
  }

  /// For a per-store scheduler, a name that ends in a store id removes only that store.
  private Answer removeScheduler(ServiceRequestContext context) {
    var name = name(context);
    int dash = name.lastIndexOf('-');
    var store = name.substring(dash + 1);
    if (dash > 0 && store.matches("[0-9]{1,18}")) {
      var stem = name.substring(0, dash);
      if (SchedulerType.of(stem).isForChosenStores()) {
        return unchoose(stem, Long.parseLong(store));
      }
    }
    return driver.scheduling(scheduling -> scheduling.schedulers().remove(name))
        ? said("The scheduler is removed.")
        : notFound(name);
  }

  private Answer unchoose(String name, long store) {
    return driver.scheduling(scheduling -> scheduling.schedulers().unchoose(name, store))
        ? said("The scheduler is removed.")
        : notFound(name + " for store " + store);
  }

  private Answer pause(ServiceRequestContext context, JsonNode form) {
    var delay = form.path("delay");
    if (!delay.canConvertToInt() || delay.asLong() < 0) {
      throw new IllegalArgumentException(
          "delay must be a number of seconds; 0 resumes the scheduler");
    }
    var name = name(context);
    var time = Duration.ofSeconds(delay.asLong());
    return driver.scheduling(scheduling -> scheduling.schedulers().pause(name, time))
        ? said("Pause or resume the scheduler successfully.")
        : notFound(name);
  }

  private Answer settings(ServiceRequestContext context) {
    var name = name(context);
    var settings = settings(name);
    return settings == null ? notFound(name) : HttpApi.ok(SchedulerForm.shape(name, settings));
  }

  private @Nullable Record settings(String name) {
    return driver
        .scheduling(scheduling ->
            Optional.ofNullable(scheduling.schedulers().get(name))
                .<Record>map(scheduler -> scheduler.settings().get()))
        .orElse(null);
  }

  private Answer change(ServiceRequestContext context, JsonNode form) {
    var name = name(context);
    var settings = settings(name);
    if (settings == null) {
      return notFound(name);
    }
    if (form.has("store_id")) {
      SchedulerForm.choose(name, form, driver);
    } else {
      var changes = SettingShapes.fromJson(form, ConfigText.toMap(settings));
      driver.scheduling(scheduling -> scheduling.schedulers().add(name, changes));
    }
    return said("Config is updated.");
  }

  private static String name(ServiceRequestContext context) {
    return String.valueOf(context.pathParam("name"));
  }

  private static Answer said(String text) {
    return HttpApi.ok(TextNode.valueOf(text));
  }

  private static Answer notFound(String scheduler) {
    return HttpApi.problem(HttpStatus.NOT_FOUND, "scheduler " + scheduler + " is not enabled");
  }
}
