package dev.cairn.pd.schedule.rule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Converts placement rules to and from PD's JSON format, with keys in hexadecimal:
///
/// ```
/// {"group_id": "pd", "id": "ssd", "start_key": "", "end_key": "", "role": "voter", "count": 2,
///  "label_constraints": [{"key": "disk", "op": "in", "values": ["ssd"]}],
///  "location_labels": ["zone", "host"], "isolation_level": "zone", "index": 1, "override": true}
/// ```
///
/// Invalid input throws [IllegalArgumentException].
public final class RuleJson {
  private static final HexFormat HEX = HexFormat.of();

  private RuleJson() {}

  public static ObjectNode toJson(PlacementRule rule) {
    var out =
        JsonNodeFactory.instance
            .objectNode()
            .put("group_id", rule.id().group())
            .put("id", rule.id().name());
    if (rule.priority().index() != 0) {
      out.put("index", rule.priority().index());
    }
    if (rule.priority().override()) {
      out.put("override", true);
    }
    out.put("start_key", HEX.formatHex(rule.range().start().bytes()))
        .put("end_key", HEX.formatHex(rule.range().end().bytes()))
        .put("role", rule.role().name().toLowerCase(Locale.ROOT))
        .put("is_witness", false)
        .put("count", rule.count());
    if (!rule.constraints().isEmpty()) {
      var constraints = out.putArray("label_constraints");
      for (var item : rule.constraints()) {
        var json = constraints.addObject().put("key", item.key()).put("op", item.op().text());
        var values = json.putArray("values");
        item.values().forEach(values::add);
      }
    }
    if (!rule.location().labels().isEmpty()) {
      var labels = out.putArray("location_labels");
      rule.location().labels().forEach(labels::add);
    }
    if (!rule.location().isolation().isEmpty()) {
      out.put("isolation_level", rule.location().isolation());
    }
    return out;
  }

  /// Parses a rule.
  public static PlacementRule toRule(JsonNode json) {
    var id = new PlacementRule.Id(json.path("group_id").asText(), json.path("id").asText());
    if (json.path("is_witness").asBoolean()) {
      throw new IllegalArgumentException("rule " + id + ": witnesses are not supported");
    }
    KeyRange range;
    PlacementRule.Role role;
    List<LabelConstraint> constraints;
    PlacementRule.Location location;
    try {
      range = new KeyRange(key(json, "start_key"), key(json, "end_key"));
      role = role(json.path("role").asText());
      constraints = constraints(json.path("label_constraints"));
      location =
          new PlacementRule.Location(
              texts(json.path("location_labels")), json.path("isolation_level").asText());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("rule " + id + ": " + e.getMessage(), e);
    }
    var priority =
        new PlacementRule.Priority(json.path("index").asInt(), json.path("override").asBoolean());
    return new PlacementRule(
        id, priority, range, role, json.path("count").asInt(), constraints, location);
  }

  /// Parses the hexadecimal key in a field. A missing field is the empty key.
  public static Key key(JsonNode json, String name) {
    var text = json.path(name).asText();
    try {
      return Key.of(HEX.parseHex(text));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + " '" + text + "' is not hexadecimal", e);
    }
  }

  private static PlacementRule.Role role(String text) {
    for (var role : PlacementRule.Role.values()) {
      if (role.name().toLowerCase(Locale.ROOT).equals(text)) {
        return role;
      }
    }
    throw new IllegalArgumentException(
        "role '" + text + "' is not one of voter, leader, follower, learner");
  }

  private static List<LabelConstraint> constraints(JsonNode json) {
    var out = new ArrayList<LabelConstraint>();
    for (var item : json) {
      out.add(
          new LabelConstraint(
              item.path("key").asText(), op(item.path("op").asText()), texts(item.path("values"))));
    }
    return out;
  }

  private static LabelConstraint.Op op(String text) {
    for (var op : LabelConstraint.Op.values()) {
      if (op.text().equals(text)) {
        return op;
      }
    }
    throw new IllegalArgumentException(
        "op '%s' is not one of %s"
            .formatted(
                text,
                Arrays.stream(LabelConstraint.Op.values())
                    .map(LabelConstraint.Op::text)
                    .collect(Collectors.joining(", "))));
  }

  private static List<String> texts(JsonNode json) {
    var out = new ArrayList<String>();
    json.forEach(item -> out.add(item.asText()));
    return out;
  }

  public static ObjectNode toJson(RuleGroup group) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", group.id())
        .put("index", group.index())
        .put("override", group.override());
  }

  /// Parses a rule group.
  public static RuleGroup toGroup(JsonNode json) {
    return new RuleGroup(
        json.path("id").asText(), json.path("index").asInt(), json.path("override").asBoolean());
  }
}
