package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.HttpApi.pathParam;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.Arrays;

/// Routes that pause checkers. Thread-safe.
record CheckerRoutes(PlacementDriver driver) {
  void register(JsonRouter router) {
    router.get("/checker/{name}", this::status);
    router.post("/checker/{name}", this::pause);
  }

  private JsonResponse status(ServiceRequestContext context) {
    var type = CheckerType.of(pathParam(context, "name"));
    if (type == null) {
      return notFound(context);
    }
    boolean paused = driver.withCoordinator(scheduling -> scheduling.pauses().isPaused(type));
    return HttpApi.ok(JsonNodeFactory.instance.objectNode().put("paused", paused));
  }

  private JsonResponse pause(ServiceRequestContext context, JsonNode body) {
    var delay = body.path("delay");
    if (!delay.isIntegralNumber() || delay.bigIntegerValue().signum() < 0) {
      throw new IllegalArgumentException(
          "delay must be a whole number of seconds; 0 resumes the checker");
    }
    var type = CheckerType.of(pathParam(context, "name"));
    if (type == null) {
      return notFound(context);
    }
    var duration = Duration.ofSeconds(delay.canConvertToInt() ? delay.asInt() : Integer.MAX_VALUE);
    driver.withCoordinator(scheduling -> {
      scheduling.pauses().pause(type, duration);
      return type;
    });
    var action = duration.isZero() ? "Resume" : "Pause";
    return HttpApi.ok(action + " the checker successfully.");
  }

  /// The status is upstream's.
  private static JsonResponse notFound(ServiceRequestContext context) {
    var known = Arrays.stream(CheckerType.values()).map(CheckerType::text).toList();
    return HttpApi.error(
        HttpStatus.INTERNAL_SERVER_ERROR,
        "checker not found: " + pathParam(context, "name") + " is not one of " + known);
  }
}
