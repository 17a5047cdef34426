package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import java.util.Locale;

/// The routes under `/format-level`: show the levels, set the hold, release it.
record FormatRoutes(FormatCoordinator formats) {
  void register(JsonRouter router) {
    router.get("/format-level", _ -> show());
    router.post("/format-level/hold", (_, body) -> hold(level(body, "level")));
    router.delete("/format-level/hold", _ -> release());
  }

  static FormatLevel level(JsonNode body, String field) {
    if (!body.path(field).isInt()) {
      throw new IllegalArgumentException(
          "%s must be an integer, as in {\"%s\": 1}".formatted(field, field));
    }
    return new FormatLevel(body.path(field).asInt());
  }

  private JsonResponse show() {
    var levels = formats.levels();
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("active", levels.active().number())
            .put("required", levels.required().number());
    var hold = formats.hold();
    if (hold != null) {
      out.put("hold", hold.number());
    }
    var members = out.putArray("members");
    for (var node : formats.nodes()) {
      var member =
          members
              .addObject()
              .put("kind", node.kind().name().toLowerCase(Locale.ROOT))
              .put("id", node.id())
              .put("name", node.name());
      var report = formats.reportOf(node);
      if (report != null) {
        member
            .put("supported", report.supported().number())
            .put("marked", report.marked().number());
      }
    }
    return HttpApi.ok(out);
  }

  private JsonResponse hold(FormatLevel level) {
    formats.holdAt(level);
    return HttpApi.ok(TextNode.valueOf("The format level will not rise above " + level + "."));
  }

  private JsonResponse release() {
    formats.release();
    return HttpApi.ok(
        TextNode.valueOf("The format level rises once all members support a higher one."));
  }
}
