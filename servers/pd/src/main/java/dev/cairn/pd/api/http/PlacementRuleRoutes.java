package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;
import static dev.cairn.pd.api.http.HttpApi.pathParam;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.SchedulingCoordinator;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RegionFit;
import dev.cairn.pd.schedule.rule.RuleBundle;
import dev.cairn.pd.schedule.rule.RuleGroup;
import dev.cairn.pd.schedule.rule.RuleJson;
import dev.cairn.pd.schedule.rule.RuleManager.Draft;
import dev.cairn.pd.schedule.rule.RuleSet;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Routes for placement rules: single rules, batches, and bundles (a group with all its rules). A
/// rejected request changes nothing. Thread-safe.
record PlacementRuleRoutes(PlacementDriver driver) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String TIDB_GROUP_PREFIX = "TiDB_";

  void register(JsonRouter router) {
    get(router, "/config/rules", _ -> rules(currentRules().rules()));
    get(router, "/config/rules/group/{group}", ctx -> rules(rulesOfGroup(pathParam(ctx, "group"))));
    get(router, "/config/rules/region/{id}", this::rulesOfRegion);
    get(router, "/config/rules/region/{id}/detail", this::fitOfRegion);
    get(
        router,
        "/config/rules/key/{key}",
        ctx -> rules(currentRules().rulesAt(QueryKeyDecoder.parseHex(pathParam(ctx, "key")))));
    get(router, "/config/rule/{group}/{id}", this::rule);
    get(router, "/config/rule_groups", _ -> groups());
    get(router, "/config/rule_group/{id}", this::group);
    get(router, "/config/placement-rule", _ -> HttpApi.ok(bundles()));
    get(
        router,
        "/config/placement-rule/{group}",
        ctx -> HttpApi.ok(bundle(pathParam(ctx, "group"))));

    post(router, "/config/rules", "Update rules successfully.", PlacementRuleRoutes::replaceAll);
    post(
        router,
        "/config/rules/batch",
        "Batch operations successfully.",
        PlacementRuleRoutes::batch);
    post(
        router,
        "/config/rule",
        "Update rule successfully.",
        (draft, json) -> draft.put(RuleJson.toRule(json)));
    post(
        router,
        "/config/rule_group",
        "Update rule group successfully.",
        (draft, json) -> draft.put(RuleJson.toGroup(json)));
    router.post("/config/placement-rule", this::putBundles);
    router.post(
        "/config/placement-rule/{group}",
        (ctx, json) ->
            change(
                "Update group and rules successfully.",
                draft -> putBundle(draft, pathParam(ctx, "group"), json)));
    delete(
        router,
        "/config/rule/{group}/{id}",
        "Delete rule successfully.",
        (draft, ctx) ->
            draft.remove(new PlacementRule.Id(pathParam(ctx, "group"), pathParam(ctx, "id"))));
    delete(
        router,
        "/config/rule_group/{id}",
        "Delete rule group successfully.",
        (draft, ctx) -> draft.removeGroup(pathParam(ctx, "id")));
    delete(
        router,
        "/config/placement-rule/{group}",
        "Delete group and rules successfully.",
        this::removeBundles);
  }

  /// With the parameter `regexp`, the group in the path is a regular expression.
  private void removeBundles(Draft draft, ServiceRequestContext context) {
    var group = pathParam(context, "group");
    if (context.queryParams().contains("regexp")) {
      RuleBundle.groupNames(currentRules()).stream()
          .filter(NamePattern.compile(group))
          .forEach(name -> RuleBundle.remove(draft, name));
    } else {
      RuleBundle.remove(draft, group);
    }
  }

  private void get(
      JsonRouter router, String path, Function<ServiceRequestContext, JsonResponse> work) {
    router.get(
        path,
        ctx ->
            driver.withCoordinator(PlacementRuleRoutes::rulesEnabled)
                ? work.apply(ctx)
                : disabledResponse());
  }

  private static boolean rulesEnabled(SchedulingCoordinator scheduling) {
    return scheduling.settings().replication().enablePlacementRules();
  }

  private static JsonResponse disabledResponse() {
    return HttpApi.error(HttpStatus.PRECONDITION_FAILED, "placement rules feature is disabled");
  }

  private void post(
      JsonRouter router, String path, String successMessage, BiConsumer<Draft, JsonNode> work) {
    router.post(path, (_, json) -> change(successMessage, draft -> work.accept(draft, json)));
  }

  private void delete(
      JsonRouter router,
      String path,
      String successMessage,
      BiConsumer<Draft, ServiceRequestContext> work) {
    router.delete(path, ctx -> change(successMessage, draft -> work.accept(draft, ctx)));
  }

  private JsonResponse change(String successMessage, Consumer<Draft> work) {
    return driver.withCoordinator(scheduling -> {
      if (!rulesEnabled(scheduling)) {
        return disabledResponse();
      }
      scheduling.rules().update(work);
      return HttpApi.ok(successMessage);
    });
  }

  /// Replaces all rules or, with the parameter `partial`, only the groups in the body.
  private JsonResponse putBundles(ServiceRequestContext context, JsonNode bundles) {
    boolean isPartial = !context.queryParams().get("partial", "false").equals("false");
    return change(
        "Update rules successfully.",
        draft -> {
          if (!isPartial) {
            draft.rules().forEach(rule -> draft.remove(rule.id()));
          }
          bundles.forEach(bundle -> putBundle(draft, bundle.path("group_id").asText(), bundle));
        });
  }

  private static void replaceAll(Draft draft, JsonNode json) {
    checkArgument(json.isArray(), "the body must be a list of rules");
    draft.rules().forEach(rule -> draft.remove(rule.id()));
    json.forEach(rule -> draft.put(RuleJson.toRule(rule)));
  }

  private static void batch(Draft draft, JsonNode json) {
    for (var operation : json) {
      var action = operation.path("action").asText();
      var id =
          new PlacementRule.Id(operation.path("group_id").asText(), operation.path("id").asText());
      switch (action) {
        case "add" -> draft.put(RuleJson.toRule(operation));
        case "del" -> {
          boolean byPrefix = operation.path("delete_by_id_prefix").asBoolean();
          draft.rules().stream()
              .map(PlacementRule::id)
              .filter(rule -> rule.group().equals(id.group()))
              .filter(rule ->
                  byPrefix ? rule.name().startsWith(id.name()) : rule.name().equals(id.name()))
              .forEach(draft::remove);
        }
        default ->
            throw new IllegalArgumentException(
                "unknown action '" + action + "'; must be one of add, del");
      }
    }
  }

  /// An operator may set a rule before its stores exist. TiDB relies on a refusal to report a
  /// placement policy that cannot be met.
  private void putBundle(Draft draft, String group, JsonNode json) {
    var bundle = RuleBundle.parse(group, json);
    if (group.startsWith(TIDB_GROUP_PREFIX)) {
      bundle.requireMatch(driver.stores());
    }
    bundle.putInto(draft);
  }

  private RuleSet currentRules() {
    return driver.withCoordinator(scheduling -> scheduling.rules().effectiveRules());
  }

  private Collection<PlacementRule> rulesOfGroup(String group) {
    return currentRules().rules().stream().filter(rule -> rule.id().group().equals(group)).toList();
  }

  private JsonResponse rule(ServiceRequestContext context) {
    var id = new PlacementRule.Id(pathParam(context, "group"), pathParam(context, "id"));
    return currentRules().rules().stream()
        .filter(rule -> rule.id().equals(id))
        .findFirst()
        .map(rule -> HttpApi.ok(RuleJson.toJson(rule)))
        .orElseGet(() -> HttpApi.error(HttpStatus.NOT_FOUND, "rule " + id + " not found"));
  }

  /// All rules that apply to any key of the Region.
  private JsonResponse rulesOfRegion(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    var region = driver.region(id);
    if (region == null) {
      return HttpApi.error(HttpStatus.NOT_FOUND, "region " + id + " not found");
    }
    KeyRange range = region.region().range();
    var set = currentRules();
    var found = new LinkedHashSet<>(set.rulesAt(range.start()));
    set.splitKeys(range).forEach(boundary -> found.addAll(set.rulesAt(boundary)));
    return rules(found);
  }

  /// Which of the Region's peers serve which rule, by the rules at its start key.
  private JsonResponse fitOfRegion(ServiceRequestContext context) {
    long id = HttpApi.longPathParam(context, "id");
    var region = driver.region(id);
    if (region == null) {
      return HttpApi.error(HttpStatus.NOT_FOUND, "region " + id + " not found");
    }
    var rules = currentRules().rulesAt(region.region().range().start());
    var fit = RegionFit.of(region, rules, driver::store);
    var out = NODES.objectNode();
    var ruleFits = out.putArray("rule-fits");
    for (var ruleFit : fit.rules()) {
      var entry = ruleFits.addObject().put("isolation-score", ruleFit.isolation());
      entry.set("rule", RuleJson.toJson(ruleFit.rule()));
      entry.putPOJO("peers", ApiJson.peers(ruleFit.peers()));
      entry.putPOJO("peers-different-role", ApiJson.peers(ruleFit.peersInOtherRole(region)));
    }
    out.putPOJO("orphan-peers", ApiJson.peers(fit.orphans()));
    return HttpApi.ok(out);
  }

  private static JsonResponse rules(Collection<PlacementRule> rules) {
    var out = NODES.arrayNode();
    rules.forEach(rule -> out.add(RuleJson.toJson(rule)));
    return HttpApi.ok(out);
  }

  private JsonResponse groups() {
    var out = NODES.arrayNode();
    RuleBundle.groupNames(currentRules()).forEach(name -> out.add(group(name)));
    return HttpApi.ok(out);
  }

  private JsonResponse group(ServiceRequestContext context) {
    var name = pathParam(context, "id");
    return RuleBundle.groupNames(currentRules()).contains(name)
        ? HttpApi.ok(group(name))
        : HttpApi.error(HttpStatus.NOT_FOUND, "rule group " + name + " not found");
  }

  private ObjectNode group(String name) {
    var configured = currentRules().groups().get(name);
    return RuleJson.toJson(configured == null ? new RuleGroup(name, 0, false) : configured);
  }

  private ArrayNode bundles() {
    var out = NODES.arrayNode();
    RuleBundle.groupNames(currentRules()).forEach(name -> out.add(bundle(name)));
    return out;
  }

  private ObjectNode bundle(String name) {
    return RuleBundle.of(currentRules(), name).toJson();
  }
}
