package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.Scheduling;
import dev.cairn.pd.http.HttpApi.Answer;
import dev.cairn.pd.rule.PlacementRules.Draft;
import dev.cairn.pd.rule.Rule;
import dev.cairn.pd.rule.RuleGroup;
import dev.cairn.pd.rule.RuleJson;
import dev.cairn.pd.rule.RuleSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Routes for placement rules: single rules, batches, and bundles (a group with all its rules). A
/// rejected request changes nothing. Thread-safe.
final class RuleRoutes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Driver driver;

  RuleRoutes(Driver driver) {
    this.driver = driver;
  }

  void add(JsonDoor door) {
    get(door, "/config/rules", _ -> rules(set().rules()));
    get(door, "/config/rules/group/{group}", ctx -> rules(ofGroup(text(ctx, "group"))));
    get(door, "/config/rules/region/{id}", this::ofRegion);
    get(door, "/config/rules/key/{key}", ctx -> rules(set().at(key(text(ctx, "key")))));
    get(door, "/config/rule/{group}/{id}", this::rule);
    get(door, "/config/rule_groups", _ -> groups());
    get(door, "/config/rule_group/{id}", this::group);
    get(door, "/config/placement-rule", _ -> HttpApi.ok(bundles()));
    get(door, "/config/placement-rule/{group}", ctx -> HttpApi.ok(bundle(text(ctx, "group"))));

    post(door, "/config/rules", "Update rules successfully.", RuleRoutes::replaceAll);
    post(door, "/config/rules/batch", "Batch operations successfully.", RuleRoutes::batch);
    post(
        door,
        "/config/rule",
        "Update rule successfully.",
        (draft, json) -> draft.put(RuleJson.toRule(json)));
    post(
        door,
        "/config/rule_group",
        "Update rule group successfully.",
        (draft, json) -> draft.put(RuleJson.toGroup(json)));
    post(
        door,
        "/config/placement-rule",
        "Update rules successfully.",
        (draft, json) -> {
          draft.rules().forEach(rule -> draft.remove(rule.id()));
          json.forEach(bundle -> putBundle(draft, bundle.path("group_id").asText(), bundle));
        });
    door.post(
        "/config/placement-rule/{group}",
        (ctx, json) ->
            change(
                "Update group and rules successfully.",
                draft -> putBundle(draft, text(ctx, "group"), json)));
    delete(
        door,
        "/config/rule/{group}/{id}",
        "Delete rule successfully.",
        (draft, ctx) -> draft.remove(new Rule.Id(text(ctx, "group"), text(ctx, "id"))));
    delete(
        door,
        "/config/rule_group/{id}",
        "Delete rule group successfully.",
        (draft, ctx) -> draft.removeGroup(text(ctx, "id")));
    delete(
        door,
        "/config/placement-rule/{group}",
        "Delete group and rules successfully.",
        (draft, ctx) -> removeBundle(draft, text(ctx, "group")));
  }

  private void get(JsonDoor door, String path, Function<ServiceRequestContext, Answer> work) {
    door.get(
        path, ctx -> driver.scheduling(RuleRoutes::areInForce) ? work.apply(ctx) : switchedOff());
  }

  private static boolean areInForce(Scheduling scheduling) {
    return scheduling.settings().replication().enablePlacementRules();
  }

  private static Answer switchedOff() {
    return HttpApi.problem(HttpStatus.PRECONDITION_FAILED, "placement rules feature is disabled");
  }

  private void post(JsonDoor door, String path, String done, BiConsumer<Draft, JsonNode> work) {
    door.post(path, (_, json) -> change(done, draft -> work.accept(draft, json)));
  }

  private void delete(
      JsonDoor door, String path, String done, BiConsumer<Draft, ServiceRequestContext> work) {
    door.delete(path, ctx -> change(done, draft -> work.accept(draft, ctx)));
  }

  private Answer change(String done, Consumer<Draft> work) {
    return driver.scheduling(scheduling -> {
      if (!areInForce(scheduling)) {
        return switchedOff();
      }
      scheduling.rules().change(work);
      return HttpApi.ok(TextNode.valueOf(done));
    });
  }

  private static void replaceAll(Draft draft, JsonNode json) {
    if (!json.isArray()) {
      throw new IllegalArgumentException("the body must be a list of rules");
    }
    draft.rules().forEach(rule -> draft.remove(rule.id()));
    json.forEach(rule -> draft.put(RuleJson.toRule(rule)));
  }

  private static void batch(Draft draft, JsonNode json) {
    for (var one : json) {
      var action = one.path("action").asText();
      var id = new Rule.Id(one.path("group_id").asText(), one.path("id").asText());
      switch (action) {
        case "add" -> draft.put(RuleJson.toRule(one));
        case "del" -> {
          boolean byPrefix = one.path("delete_by_id_prefix").asBoolean();
          draft.rules().stream()
              .map(Rule::id)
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

  /// Replaces the group and all its rules.
  private static void putBundle(Draft draft, String group, JsonNode json) {
    removeBundle(draft, group);
    draft.put(
        new RuleGroup(
            group, json.path("group_index").asInt(), json.path("group_override").asBoolean()));
    for (var rule : json.path("rules")) {
      var named = (ObjectNode) rule.deepCopy();
      draft.put(RuleJson.toRule(named.put("group_id", group)));
    }
  }

  private static void removeBundle(Draft draft, String group) {
    draft.removeGroup(group);
    draft.rules().stream()
        .map(Rule::id)
        .filter(id -> id.group().equals(group))
        .forEach(draft::remove);
  }

  private RuleSet set() {
    return driver.scheduling(scheduling -> scheduling.rules().inForce());
  }

  private Collection<Rule> ofGroup(String group) {
    return set().rules().stream().filter(rule -> rule.id().group().equals(group)).toList();
  }

  private Answer rule(ServiceRequestContext context) {
    var id = new Rule.Id(text(context, "group"), text(context, "id"));
    return set().rules().stream()
        .filter(rule -> rule.id().equals(id))
        .findFirst()
        .map(rule -> HttpApi.ok(RuleJson.toJson(rule)))
        .orElseGet(() -> HttpApi.problem(HttpStatus.NOT_FOUND, "rule " + id + " not found"));
  }

  /// All rules that apply to any key of the Region.
  private Answer ofRegion(ServiceRequestContext context) {
    long id = HttpApi.number(context, "id");
    var region = driver.region(id);
    if (region == null) {
      return HttpApi.problem(HttpStatus.NOT_FOUND, "region " + id + " not found");
    }
    KeyRange range = region.region().range();
    var set = set();
    var found = new LinkedHashSet<>(set.at(range.start()));
    set.cuts(range).forEach(cut -> found.addAll(set.at(cut)));
    return rules(found);
  }

  private static Answer rules(Collection<Rule> rules) {
    var out = NODES.arrayNode();
    rules.forEach(rule -> out.add(RuleJson.toJson(rule)));
    return HttpApi.ok(out);
  }

  private Answer groups() {
    var out = NODES.arrayNode();
    names(set()).forEach(name -> out.add(group(name)));
    return HttpApi.ok(out);
  }

  private static Collection<String> names(RuleSet set) {
    var names = new TreeSet<>(set.groups().keySet());
    set.rules().forEach(rule -> names.add(rule.id().group()));
    return names;
  }

  private Answer group(ServiceRequestContext context) {
    var name = text(context, "id");
    return names(set()).contains(name)
        ? HttpApi.ok(group(name))
        : HttpApi.problem(HttpStatus.NOT_FOUND, "rule group " + name + " not found");
  }

  private ObjectNode group(String name) {
    var known = set().groups().get(name);
    return RuleJson.toJson(known == null ? new RuleGroup(name, 0, false) : known);
  }

  private ArrayNode bundles() {
    var out = NODES.arrayNode();
    names(set()).forEach(name -> out.add(bundle(name)));
    return out;
  }

  private ObjectNode bundle(String name) {
    var group = group(name);
    var out = NODES.objectNode().put("group_id", name);
    out.set("group_index", group.get("index"));
    out.set("group_override", group.get("override"));
    var rules = out.putArray("rules");
    ofGroup(name).forEach(rule -> rules.add(RuleJson.toJson(rule)));
    return out;
  }

  private static String text(ServiceRequestContext context, String name) {
    return String.valueOf(context.pathParam(name));
  }

  private static Key key(String hex) {
    try {
      return Key.of(HexFormat.of().parseHex(hex));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("key should be in hex format, not '" + hex + "'", e);
    }
  }
}
