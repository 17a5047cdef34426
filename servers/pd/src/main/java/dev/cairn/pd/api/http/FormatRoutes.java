package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.net.pdapi.FormatLevelResponse;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import java.util.ArrayList;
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
    var hold = formats.hold();
    var members = new ArrayList<FormatLevelResponse.Node>();
    for (var node : formats.nodes()) {
      var report = formats.reportOf(node);
      members.add(
          new FormatLevelResponse.Node(
              node.kind().name().toLowerCase(Locale.ROOT),
              node.id(),
              node.name(),
              report == null ? null : report.supported().number(),
              report == null ? null : report.marked().number()));
    }
    return HttpApi.ok(
        new FormatLevelResponse(
            levels.active().number(),
            levels.required().number(),
            hold == null ? null : hold.number(),
            members));
  }

  private JsonResponse hold(FormatLevel level) {
    formats.holdAt(level);
    return HttpApi.ok("The format level will not rise above " + level + ".");
  }

  private JsonResponse release() {
    formats.release();
    return HttpApi.ok("The format level rises once all members support a higher one.");
  }
}
