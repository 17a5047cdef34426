package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An MQTT topic filter in which `{name}` is a `+` whose text becomes a label. `{name=text}`
/// matches only `text`. Several levels named `device` are joined with slashes.
record TopicPattern(List<Level> levels) {
  /// `label` is empty if the level has no name.
  record Level(String filter, String label) {}

  static TopicPattern parse(String text) {
    var parts = text.split("/", -1);
    checkArgument(
        !text.isEmpty() && !text.startsWith("$share/"),
        "topic is required, and cannot be a shared subscription");
    var levels = new ArrayList<Level>();
    for (int i = 0; i < parts.length; i++) {
      var level = parts[i];
      checkArgument(
          level.matches("\\{\\w+(=[^{}+#$\\x00]+)?}|\\+|[^{}+#\\x00]*")
              || (level.equals("#") && i == parts.length - 1),
          "invalid topic level '%s': {name}, {name=text}, + and a final # must each fill a level",
          level);
      levels.add(level.startsWith("{") ? named(level) : new Level(level, ""));
    }
    return new TopicPattern(List.copyOf(levels));
  }

  private static Level named(String level) {
    var parts = level.substring(1, level.length() - 1).split("=", 2);
    return new Level(parts.length == 1 ? "+" : parts[1], parts[0]);
  }

  String filter() {
    return levels.stream().map(Level::filter).collect(Collectors.joining("/"));
  }

  /// The labels, with `device` at most once.
  List<String> names() {
    var names = new ArrayList<String>();
    for (var level : levels) {
      boolean isJoined = level.label.equals(Series.DEVICE) && names.contains(Series.DEVICE);
      if (!level.label.isEmpty() && !isJoined) {
        names.add(level.label);
      }
    }
    return names;
  }

  /// The named levels of a topic, or null if it does not match.
  @Nullable Map<String, String> match(String[] actual) {
    if (!matches(actual)) {
      return null;
    }
    var named = new HashMap<String, String>();
    for (int i = 0; i < levels.size(); i++) {
      var label = levels.get(i).label;
      if (!label.isEmpty()) {
        named.merge(label, actual[i], (first, next) -> first + "/" + next);
      }
    }
    return named;
  }

  private boolean matches(String[] actual) {
    for (int i = 0; i < levels.size(); i++) {
      var filter = levels.get(i).filter;
      if (filter.equals("#")) {
        return true;
      }
      if (i == actual.length || (!filter.equals("+") && !filter.equals(actual[i]))) {
        return false;
      }
    }
    return actual.length == levels.size();
  }
}
