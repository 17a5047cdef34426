package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.scheduler.SchedulerController;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import java.util.Collection;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Routes that show the state of the schedulers. Thread-safe.
///
/// ```
/// GET /schedulers                             the enabled ones
/// GET /schedulers ?status=paused[&timestamp]  with timestamp, also when each pause began and ends
/// GET /schedulers ?status=disabled            the default ones that have been removed
/// GET /schedulers/diagnostic/{name}           what it is doing, or why it does nothing
/// ```
record SchedulerStatusRoutes(PlacementDriver driver, Clock clock) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  void register(JsonRouter router) {
    router.get("/schedulers", this::list);
    router.get("/schedulers/diagnostic/{name}", this::describe);
  }

  private JsonResponse list(ServiceRequestContext context) {
    var query = context.queryParams();
    return driver.withCoordinator(scheduling -> {
      var schedulers = scheduling.schedulers();
      return HttpApi.ok(
          switch (query.get("status", "")) {
            case "paused" -> paused(schedulers, query.contains("timestamp"));
            case "disabled" -> sorted(schedulers.disabledNames());
            default -> sorted(schedulers.names());
          });
    });
  }

  private static ArrayNode sorted(Collection<String> names) {
    var out = NODES.arrayNode();
    names.stream().sorted().forEach(out::add);
    return out;
  }

  private static ArrayNode paused(SchedulerController schedulers, boolean withTimes) {
    var out = NODES.arrayNode();
    for (var name : new TreeSet<>(schedulers.names())) {
      var pause = schedulers.currentPause(name);
      if (pause != null && withTimes) {
        out.addObject()
            .put("name", name)
            .put("paused_at", ApiJson.formatTime(pause.startMillis()))
            .put("resume_at", ApiJson.formatTime(pause.startMillis() + pause.length().toMillis()));
      } else if (pause != null) {
        out.add(name);
      }
    }
    return out;
  }

  private JsonResponse describe(ServiceRequestContext context) {
    var name = HttpApi.pathParam(context, "name");
    var _ = SchedulerType.of(name);
    var activity =
        driver.withCoordinator(scheduling ->
            scheduling
                .schedulers()
                .activity(name, scheduling.settings().schedule().haltScheduling()));
    return HttpApi.ok(
        NODES
            .objectNode()
            .put("name", name)
            .put("status", activity.status())
            .put("summary", activity.summary())
            .put("timestamp", TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis())));
  }
}
