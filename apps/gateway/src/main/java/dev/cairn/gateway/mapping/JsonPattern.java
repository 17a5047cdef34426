package dev.cairn.gateway.mapping;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A JSON Pointer that selects several fields. Immutable.
///
/// The level `{name}` matches each key of an object or index of an array, which becomes a label. As
/// the last level it also matches a single value, without the label. `POWER{name}` matches the keys
/// that begin with `POWER`, and the label is their rest. `[a,b]` matches each element of an array,
/// whose members `a` and `b` become labels.
final class JsonPattern {
  private static final Pattern WILDCARD = Pattern.compile("([^{}]*)\\{([A-Za-z]\\w*)}");
  private static final Pattern MEMBERS = Pattern.compile("\\[([A-Za-z]\\w*(,[A-Za-z]\\w*)*)]");

  /// If `label` is null and there are no `members`, only `key` matches.
  private record Level(
      String key, int index, String prefix, @Nullable String label, List<String> members) {}

  private final List<Level> levels;

  private JsonPattern(List<Level> levels) {
    this.levels = levels;
  }

  /// Null for a plain pointer.
  static @Nullable JsonPattern parse(String selector) {
    var levels = new ArrayList<Level>();
    for (var rest = JsonPointer.compile(selector); !rest.matches(); rest = rest.tail()) {
      var key = rest.getMatchingProperty();
      var wildcard = WILDCARD.matcher(key);
      var list = MEMBERS.matcher(key);
      var members = list.matches() ? List.of(list.group(1).split(",", -1)) : List.<String>of();
      levels.add(
          wildcard.matches()
              ? new Level(key, -1, wildcard.group(1), wildcard.group(2), members)
              : new Level(key, rest.getMatchingIndex(), "", null, members));
    }
    var pattern = new JsonPattern(List.copyOf(levels));
    return pattern.names().isEmpty() ? null : pattern;
  }

  List<String> names() {
    var names = new ArrayList<String>();
    for (var level : levels) {
      if (level.label != null) {
        names.add(level.label);
      }
      names.addAll(level.members);
    }
    return names;
  }

  /// Passes each match with `labels` and its own. The map is valid only during that call.
  void forEach(
      JsonNode root, Map<String, String> labels, BiConsumer<Map<String, String>, JsonNode> action) {
    visit(root, 0, new HashMap<>(labels), action);
  }

  private void visit(
      JsonNode node,
      int depth,
      Map<String, String> labels,
      BiConsumer<Map<String, String>, JsonNode> action) {
    if (node.isMissingNode()) {
      return;
    }
    if (depth == levels.size()) {
      action.accept(labels, node);
      return;
    }
    var level = levels.get(depth);
    if (node.isArray() && !level.members.isEmpty()) {
      visitElements(node, depth, labels, action);
      return;
    }
    var label = level.label;
    if (label == null || node.has(level.key)) {
      visit(
          node.isArray() ? node.path(level.index) : node.path(level.key),
          depth + 1,
          labels,
          action);
      return;
    }
    for (var member : node.properties()) {
      if (member.getKey().startsWith(level.prefix)) {
        labels.put(label, member.getKey().substring(level.prefix.length()));
        visit(member.getValue(), depth + 1, labels, action);
      }
    }
    for (int i = 0; node.isArray() && level.prefix.isEmpty() && i < node.size(); i++) {
      labels.put(label, Integer.toString(i));
      visit(node.path(i), depth + 1, labels, action);
    }
    labels.remove(label);
    if (node.isValueNode() && level.prefix.isEmpty() && depth == levels.size() - 1) {
      action.accept(labels, node);
    }
  }

  private void visitElements(
      JsonNode array,
      int depth,
      Map<String, String> labels,
      BiConsumer<Map<String, String>, JsonNode> action) {
    var level = levels.get(depth);
    var seen = new HashSet<Map<String, String>>();
    for (var element : array) {
      level.members.forEach(member -> labels.put(member, element.path(member).asText("")));
      visit(
          element,
          depth + 1,
          labels,
          (all, node) -> {
            if (!seen.add(Map.copyOf(all))) {
              throw new BadFieldException("two elements have the same " + level.key);
            }
            action.accept(all, node);
          });
    }
    level.members.forEach(labels::remove);
  }
}
