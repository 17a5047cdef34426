package dev.cairn.base.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Renders a configuration record as TOML, JSON or flags. A null component is omitted from TOML and
/// is `null` in JSON.
public final class ConfigText {
  private ConfigText() {}

  /// Renders TOML that [ConfigBinder] reads back to an equal record.
  public static String toToml(Record config) {
    var out = new StringBuilder();
    appendTable(Table.of(config), List.of(), out);
    return out.toString();
  }

  /// Renders a JSON object with a nested object per table. Durations and sizes are strings.
  public static String toJson(Record config) {
    return jsonTable(Table.of(config));
  }

  /// The non-null settings by dotted key, such as `server.addr`, in declaration order.
  public static Map<String, Object> toMap(Record config) {
    var out = new LinkedHashMap<String, Object>();
    collect(Table.of(config), "", out);
    return out;
  }

  private static void collect(Table table, String prefix, Map<String, Object> out) {
    for (var entry : table.entries.entrySet()) {
      var key = prefix + entry.getKey();
      var value = entry.getValue();
      if (value instanceof Table nested) {
        collect(nested, key + ".", out);
      } else if (value != null) {
        out.put(key, value);
      }
    }
  }

  /// Formats a setting's value for [ConfigSource.Flag].
  public static String toFlag(Object value) {
    if (value instanceof Duration duration) {
      return DurationText.of(duration);
    } else if (value instanceof Enum<?> constant) {
      return ValueTypes.constantName(constant);
    } else if (value instanceof List<?> list) {
      return list.stream().map(String::valueOf).collect(Collectors.joining(","));
    } else if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry -> entry.getKey() + "=" + entry.getValue())
          .collect(Collectors.joining(","));
    }
    return value.toString();
  }

  private static void appendTable(Table table, List<String> path, StringBuilder out) {
    var tables = new ArrayList<Map.Entry<String, Object>>();
    for (var entry : table.entries.entrySet()) {
      var key = entry.getKey();
      var value = entry.getValue();
      if (value == null) {
        continue;
      }
      if (value instanceof Table || value instanceof Map<?, ?>) {
        tables.add(Map.entry(key, value));
      } else {
        out.append(key).append(" = ").append(scalar(value)).append('\n');
      }
    }
    for (var inner : tables) {
      var innerPath = new ArrayList<>(path);
      innerPath.add(inner.getKey());
      appendHeader(innerPath, out);
      if (inner.getValue() instanceof Map<?, ?> map) {
        map.forEach((key, value) ->
            out.append(quoted(String.valueOf(key)))
                .append(" = ")
                .append(quoted(String.valueOf(value)))
                .append('\n'));
      } else {
        appendTable((Table) inner.getValue(), innerPath, out);
      }
    }
  }

  private static void appendHeader(List<String> path, StringBuilder out) {
    if (!out.isEmpty()) {
      out.append('\n');
    }
    out.append('[').append(String.join(".", path)).append("]\n");
  }

  private static String jsonTable(Table table) {
    var members = new ArrayList<String>();
    table.entries.forEach((key, value) -> members.add(quoted(key) + ":" + json(value)));
    return "{" + String.join(",", members) + "}";
  }

  private static String json(@Nullable Object value) {
    if (value == null) {
      return "null";
    } else if (value instanceof Table nested) {
      return jsonTable(nested);
    } else if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry ->
              quoted(String.valueOf(entry.getKey()))
                  + ":"
                  + quoted(String.valueOf(entry.getValue())))
          .collect(Collectors.joining(",", "{", "}"));
    }
    return scalar(value);
  }

  /// Strings, numbers and lists are written alike in TOML and JSON.
  private static String scalar(Object value) {
    if (value instanceof List<?> list) {
      return list.stream()
          .map(element -> quoted(String.valueOf(element)))
          .collect(Collectors.joining(", ", "[", "]"));
    }
    return value instanceof Boolean || value instanceof Number
        ? value.toString()
        : quoted(toFlag(value));
  }

  private static String quoted(String text) {
    var out = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n");
        case '\t' -> out.append("\\t");
        case '\r' -> out.append("\\r");
        default -> {
          if (c < 0x20 || c == 0x7f) {
            out.append("\\u%04X".formatted((int) c));
          } else {
            out.append(c);
          }
        }
      }
    }
    return out.append('"').toString();
  }

  /// The values and nested tables of a record, by key.
  private record Table(Map<String, @Nullable Object> entries) {
    static Table of(Record config) {
      var entries = new LinkedHashMap<String, @Nullable Object>();
      for (var component : config.getClass().getRecordComponents()) {
        var value = ValueTypes.read(component, config);
        if (value instanceof Record nested && KeyNames.isTable(component.getType())) {
          value = of(nested);
        } else if (value instanceof Map<?, ?> map) {
          // The order of an immutable map differs from run to run.
          value = new TreeMap<Object, Object>(map);
        }
        entries.put(KeyNames.kebab(component.getName()), value);
      }
      return new Table(entries);
    }
  }
}
