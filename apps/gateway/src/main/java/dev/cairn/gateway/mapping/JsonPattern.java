package dev.cairn.gateway.mapping;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A JSON Pointer that selects several fields. Immutable.
///
/// The level `{name}` matches each key of an object or index of an array, which becomes a label. As
/// the last level it also matches a single value, without the label. `POWER{name}` matches the keys
/// that begin with `POWER`, and the label is their rest.
final class JsonPattern {
  private static final Pattern WILDCARD = Pattern.compile("([^{}]*)\\{([A-Za-z]\\w*)}");

  /// `label` is null if only `key` matches.
  private record Level(String key, int index, String prefix, @Nullable String label) {}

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
      levels.add(
          wildcard.matches()
              ? new Level(key, -1, wildcard.group(1), wildcard.group(2))
              : new Level(key, rest.getMatchingIndex(), "", null));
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
}
