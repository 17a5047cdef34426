package dev.cairn.pd.schedule.rule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.pd.cluster.StoreInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// A rule group with all its rules.
public record RuleBundle(RuleGroup group, List<PlacementRule> rules) {
  /// The bundle in `set`, which is empty for an unknown group.
  public static RuleBundle of(RuleSet set, String group) {
    return new RuleBundle(
        set.groups().getOrDefault(group, RuleGroup.withDefaults(group)),
        set.rules().stream().filter(rule -> rule.id().group().equals(group)).toList());
  }

  /// The groups that are configured or have rules, in order.
  public static Collection<String> groupNames(RuleSet set) {
    var names = new TreeSet<>(set.groups().keySet());
    set.rules().forEach(rule -> names.add(rule.id().group()));
    return names;
  }

  /// Throws [IllegalArgumentException] if the JSON is invalid.
  public static RuleBundle parse(String group, JsonNode json) {
    var rules = new ArrayList<PlacementRule>();
    for (var rule : json.path("rules")) {
      if (!(rule instanceof ObjectNode fields)) {
        throw new IllegalArgumentException("a rule must be a JSON object");
      }
      rules.add(RuleJson.toRule(fields.deepCopy().put("group_id", group)));
    }
    return new RuleBundle(
        new RuleGroup(
            group, json.path("group_index").asInt(), json.path("group_override").asBoolean()),
        rules);
  }

  public ObjectNode toJson() {
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("group_id", group.id())
            .put("group_index", group.index())
            .put("group_override", group.override());
    var list = out.putArray("rules");
    rules.forEach(rule -> list.add(RuleJson.toJson(rule)));
    return out;
  }

  /// Throws [IllegalArgumentException], in upstream's words, if a rule fits none of the stores.
  public void requireMatch(List<StoreInfo> stores) {
    for (var rule : rules) {
      if (stores.stream().noneMatch(store -> rule.matches(store.meta()))) {
        throw new IllegalArgumentException(
            "rule '%s' from rule group '%s' can not match any store"
                .formatted(rule.id().name(), group.id()));
      }
    }
  }

  /// Replaces the group and all its rules.
  public void putInto(RuleManager.Draft draft) {
    remove(draft, group.id());
    draft.put(group);
    rules.forEach(draft::put);
  }

  public static void remove(RuleManager.Draft draft, String group) {
    draft.removeGroup(group);
    draft.rules().stream()
        .map(PlacementRule::id)
        .filter(id -> id.group().equals(group))
        .forEach(draft::remove);
  }
}
