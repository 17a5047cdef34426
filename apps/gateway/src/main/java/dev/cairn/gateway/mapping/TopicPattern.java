package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An MQTT topic filter in which `{name}` is a `+` whose text becomes a label.
record TopicPattern(List<String> levels) {
  static TopicPattern parse(String text) {
    var levels = List.of(text.split("/", -1));
    checkArgument(
        !text.isEmpty() && !text.startsWith("$share/"),
        "topic is required, and cannot be a shared subscription");
    for (int i = 0; i < levels.size(); i++) {
      var level = levels.get(i);
      checkArgument(
          level.matches("\\{\\w+}|\\+|[^{}+#\\x00]*")
              || (level.equals("#") && i == levels.size() - 1),
          "invalid topic level '%s': {name}, + and a final # must each fill a level",
          level);
    }
    return new TopicPattern(levels);
  }

  String filter() {
    return levels.stream()
        .map(level -> level.startsWith("{") ? "+" : level)
        .collect(Collectors.joining("/"));
  }

  List<String> names() {
    return levels.stream().filter(level -> level.startsWith("{")).map(TopicPattern::name).toList();
  }

  private static String name(String level) {
    return level.substring(1, level.length() - 1);
  }

  /// The named levels of `topic`, or null if it does not match.
  @Nullable Map<String, String> match(String topic) {
    var actual = topic.split("/", -1);
    var named = new HashMap<String, String>();
    for (int i = 0; i < levels.size(); i++) {
      var level = levels.get(i);
      if (level.equals("#")) {
        return named;
      }
      if (i == actual.length) {
        return null;
      }
      if (level.startsWith("{")) {
        named.put(name(level), actual[i]);
      } else if (!level.equals("+") && !level.equals(actual[i])) {
        return null;
      }
    }
    return actual.length == levels.size() ? named : null;
  }
}
