package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Percent;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.label.LabelJson;
import dev.cairn.pd.schedule.label.LabelRule;
import dev.cairn.pd.schedule.label.RegionLabeler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Routes for Region label rules; see [LabelJson]:
///
/// ```
/// GET    /config/region-label/rules
/// GET    /config/region-label/rules/ids  ["id", ...]
/// PATCH  /config/region-label/rules      {"sets": [rule, ...], "deletes": ["id", ...]}
/// POST   /config/region-label/rule       rule
/// GET    /config/region-label/rule/{id}  an id may have slashes
/// DELETE /config/region-label/rule/{id}
/// GET    /region/id/{id}/labels
/// GET    /region/id/{id}/label/{key}
/// ```
///
/// Thread-safe.
record RegionLabelRoutes(PlacementDriver driver) {
  private static final String RULES = "/config/region-label/rules";
  private static final String RULE = "/config/region-label/rule";

  void register(JsonRouter router) {
    router.get(RULES, _ -> rules());
    router.getWithBody(RULES + "/ids", this::rulesByIds);
    router.patch(RULES, (_, json) -> patch(json));
    router.post(
        RULE, (_, json) -> applyChanges(List.of(), List.of(json), "Update region label rule"));
    router.get(RULE + "/*", this::rule);
    router.delete(RULE + "/*", this::remove);
    router.get("/region/id/{id}/labels", ctx -> regionLabels(ctx, RegionLabelRoutes::toJson));
    router.get(
        "/region/id/{id}/label/{key}",
        ctx ->
            regionLabels(
                ctx,
                labels ->
                    TextNode.valueOf(labels.getOrDefault(HttpApi.pathParam(ctx, "key"), ""))));
  }

  private <T> T withLabels(Function<RegionLabeler, T> work) {
    return driver.withCoordinator(scheduling -> work.apply(scheduling.labels()));
  }

  private JsonResponse rules() {
    var out = JsonNodeFactory.instance.arrayNode();
    withLabels(RegionLabeler::rules).forEach(rule -> out.add(LabelJson.toJson(rule)));
    return HttpApi.ok(out);
  }

  /// Unknown ids are skipped.
  private JsonResponse rulesByIds(JsonNode ids) {
    if (!ids.isArray() && !ids.isNull()) {
      throw new IllegalArgumentException("the body must be a JSON array of rule ids");
    }
    var out = JsonNodeFactory.instance.arrayNode();
    // A repeated id shares its nodes, so the tree is no larger than the rules.
    var converted = new HashMap<String, JsonNode>();
    for (var id : ids) {
      withLabels(labels -> Optional.ofNullable(labels.rule(id.asText())))
          .ifPresent(
              rule -> out.add(converted.computeIfAbsent(rule.id(), _ -> LabelJson.toJson(rule))));
    }
    return HttpApi.ok(out);
  }

  private JsonResponse patch(JsonNode json) {
    var deleted = new ArrayList<String>();
    json.path("deletes").forEach(id -> deleted.add(id.asText()));
    return applyChanges(deleted, json.path("sets"), "Update region label rules");
  }

  private JsonResponse applyChanges(List<String> deleted, Iterable<JsonNode> sets, String action) {
    withLabels(labels -> {
      var rules = new ArrayList<LabelRule>();
      sets.forEach(json -> rules.add(labels.parse(json)));
      labels.patch(deleted, rules);
      return labels;
    });
    return HttpApi.ok(action + " successfully.");
  }

  private static String id(ServiceRequestContext context) {
    var path = context.path();
    var escaped = path.substring(path.indexOf(RULE + "/") + RULE.length() + 1);
    return new String(Percent.decode(escaped), StandardCharsets.UTF_8);
  }

  private JsonResponse rule(ServiceRequestContext context) {
    var id = id(context);
    var rule = withLabels(labels -> Optional.ofNullable(labels.rule(id)));
    return rule.map(found -> HttpApi.ok(LabelJson.toJson(found))).orElseGet(() -> notFound(id));
  }

  private JsonResponse remove(ServiceRequestContext context) {
    var id = id(context);
    boolean existed =
        withLabels(labels -> {
          boolean exists = labels.rule(id) != null;
          labels.patch(List.of(id), List.of());
          return exists;
        });
    return existed ? HttpApi.ok("Delete rule successfully.") : notFound(id);
  }

  private static JsonResponse notFound(String id) {
    return HttpApi.error(HttpStatus.NOT_FOUND, "region label rule " + id + " not found");
  }

  private JsonResponse regionLabels(
      ServiceRequestContext context, Function<Map<String, String>, JsonNode> render) {
    long id = HttpApi.longPathParam(context, "id");
    var region = driver.region(id);
    return region == null
        ? HttpApi.error(HttpStatus.NOT_FOUND, "region " + id + " not found")
        : HttpApi.ok(render.apply(withLabels(labels -> labels.labelsOf(region.region().range()))));
  }

  private static JsonNode toJson(Map<String, String> labels) {
    var out = JsonNodeFactory.instance.arrayNode();
    labels.forEach((key, value) -> out.addObject().put("key", key).put("value", value));
    return out;
  }
}
