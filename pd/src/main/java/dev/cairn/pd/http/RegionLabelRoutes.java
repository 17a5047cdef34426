package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Percent;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.label.LabelJson;
import dev.cairn.pd.label.LabelRule;
import dev.cairn.pd.label.RegionLabels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Routes for Region label rules; see [LabelJson]:
///
/// ```
/// GET    /config/region-label/rules
/// PATCH  /config/region-label/rules      {"sets": [rule, ...], "deletes": ["id", ...]}
/// POST   /config/region-label/rule       rule
/// GET    /config/region-label/rule/{id}  an id may have slashes
/// DELETE /config/region-label/rule/{id}
/// GET    /region/id/{id}/labels
/// GET    /region/id/{id}/label/{key}
/// ```
///
/// Thread-safe.
final class RegionLabelRoutes {
  private static final String RULES = "/config/region-label/rules";
  private static final String RULE = "/config/region-label/rule";

  private final Driver driver;

  RegionLabelRoutes(Driver driver) {
    this.driver = driver;
  }

  void add(JsonDoor door) {
    door.get(RULES, _ -> rules());
    door.patch(RULES, (_, json) -> patch(json));
    door.post(RULE, (_, json) -> change(List.of(), List.of(json), "Update region label rule"));
    door.get(RULE + "/*", this::rule);
    door.delete(RULE + "/*", this::remove);
    door.get("/region/id/{id}/labels", ctx -> ofRegion(ctx, RegionLabelRoutes::shape));
    door.get(
        "/region/id/{id}/label/{key}",
        ctx ->
            ofRegion(
                ctx,
                labels ->
                    TextNode.valueOf(
                        labels.getOrDefault(String.valueOf(ctx.pathParam("key")), ""))));
  }

  private <T> T labels(Function<RegionLabels, T> work) {
    return driver.scheduling(scheduling -> work.apply(scheduling.labels()));
  }

  private Answer rules() {
    var out = JsonNodeFactory.instance.arrayNode();
    labels(RegionLabels::rules).forEach(rule -> out.add(LabelJson.toJson(rule)));
    return HttpApi.ok(out);
  }

  private Answer patch(JsonNode json) {
    var gone = new ArrayList<String>();
    json.path("deletes").forEach(id -> gone.add(id.asText()));
    return change(gone, json.path("sets"), "Update region label rules");
  }

  private Answer change(List<String> gone, Iterable<JsonNode> sets, String what) {
    labels(labels -> {
      var rules = new ArrayList<LabelRule>();
      sets.forEach(json -> rules.add(labels.parse(json)));
      labels.change(gone, rules);
      return labels;
    });
    return HttpApi.ok(TextNode.valueOf(what + " successfully."));
  }

  private static String id(ServiceRequestContext context) {
    var path = context.path();
    var escaped = path.substring(path.indexOf(RULE + "/") + RULE.length() + 1);
    return new String(Percent.decode(escaped), StandardCharsets.UTF_8);
  }

  private Answer rule(ServiceRequestContext context) {
    var id = id(context);
    var rule = labels(labels -> Optional.ofNullable(labels.rule(id)));
    return rule.map(found -> HttpApi.ok(LabelJson.toJson(found))).orElseGet(() -> notFound(id));
  }

  private Answer remove(ServiceRequestContext context) {
    var id = id(context);
    boolean was =
        labels(labels -> {
          boolean known = labels.rule(id) != null;
          labels.change(List.of(id), List.of());
          return known;
        });
    return was ? HttpApi.ok(TextNode.valueOf("Delete rule successfully.")) : notFound(id);
  }

  private static Answer notFound(String id) {
    return HttpApi.problem(HttpStatus.NOT_FOUND, "region label rule " + id + " not found");
  }

  private Answer ofRegion(
      ServiceRequestContext context, Function<Map<String, String>, JsonNode> shape) {
    long id = HttpApi.number(context, "id");
    var region = driver.region(id);
    return region == null
        ? HttpApi.problem(HttpStatus.NOT_FOUND, "region " + id + " not found")
        : HttpApi.ok(shape.apply(labels(labels -> labels.of(region.region().range()))));
  }

  private static JsonNode shape(Map<String, String> labels) {
    var out = JsonNodeFactory.instance.arrayNode();
    labels.forEach((key, value) -> out.addObject().put("key", key).put("value", value));
    return out;
  }
}
