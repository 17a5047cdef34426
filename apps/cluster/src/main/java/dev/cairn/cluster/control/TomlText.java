package dev.cairn.cluster.control;

import static java.util.stream.Collectors.joining;

import java.util.Map;
import java.util.TreeMap;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/// Writes parsed TOML as text again.
public final class TomlText {
  private TomlText() {}

  /// The text of each value by its dotted key, so that settings can be merged.
  public static Map<String, String> flatten(TomlTable table) {
    var values = new TreeMap<String, String>();
    table.dottedEntrySet().forEach(entry -> values.put(entry.getKey(), value(entry.getValue())));
    return values;
  }

  static String lines(Map<String, String> values) {
    var text = new StringBuilder();
    new TreeMap<>(values)
        .forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
    return text.toString();
  }

  /// tomlj has no common type for values.
  static String value(Object value) {
    return switch (value) {
      case String text -> "\"" + Toml.tomlEscape(text) + "\"";
      case TomlArray array ->
          array.toList().stream().map(TomlText::value).collect(joining(", ", "[", "]"));
      case TomlTable table ->
          table.entrySet().stream()
              .map(entry -> value(entry.getKey()) + " = " + value(entry.getValue()))
              .sorted()
              .collect(joining(", ", "{", "}"));
      default -> value.toString();
    };
  }
}
