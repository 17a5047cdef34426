package dev.cairn.pd.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// The response schemas of upstream PD, read from `upstream/paths.txt` and `upstream/fields.txt`,
/// which describe their own format.
final class UpstreamResponseSchemas {
  private final Map<String, String> paths = new LinkedHashMap<>();
  private final Map<String, Map<String, Field>> answers = new LinkedHashMap<>();

  private final Set<String> seen = new HashSet<>();

  private record Field(String type, String when) {}

  UpstreamResponseSchemas() {
    for (var row : rows("paths.txt")) {
      paths.put(row.get(0), row.get(1));
    }
    for (var row : rows("fields.txt")) {
      answers
          .computeIfAbsent(row.get(0), _ -> new LinkedHashMap<>())
          .put(row.get(1), new Field(row.get(2), row.get(3)));
    }
  }

  private static List<List<String>> rows(String name) {
    try (var file = UpstreamResponseSchemas.class.getResourceAsStream("/upstream/" + name)) {
      return new String(Objects.requireNonNull(file, name).readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> List.of(line.split(" {2,}")))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The response type of each path.
  Map<String, String> paths() {
    return paths;
  }

  /// The documented types that have not been compared yet.
  Set<String> unseen() {
    var unseen = new TreeSet<>(answers.keySet());
    unseen.removeAll(seen);
    return unseen;
  }

  /// The ways in which `response` differs from the type.
  List<String> differences(String type, JsonNode response) {
    var found = new ArrayList<String>();
    compare("", type, response, found);
    return found;
  }

  private void compare(String where, String type, JsonNode value, List<String> found) {
    if (type.endsWith("?")) {
      if (!value.isNull()) {
        compare(where, type.substring(0, type.length() - 1), value, found);
      }
    } else if (type.startsWith("[") && value.isArray()) {
      value.forEach(one -> compare(where + "[]", inner(type), one, found));
    } else if (type.startsWith("{") && value.isObject()) {
      for (var one : value.properties()) {
        if (!one.getKey().matches("[0-9]+")) {
          found.add(where + ": '" + one.getKey() + "' is not an id");
        }
        compare(where + "{}", inner(type), one.getValue(), found);
      }
    } else if (answers.containsKey(type) && value.isObject()) {
      seen.add(type);
      compareFields(where, answers.get(type), value, found);
    } else if (!isPlain(type, value)) {
      found.add(where + ": " + value + " is not of type " + type);
    }
  }

  private static String inner(String type) {
    return type.substring(1, type.length() - 1);
  }

  private void compareFields(
      String where, Map<String, Field> fields, JsonNode value, List<String> found) {
    fields.forEach((name, field) -> {
      if (value.has(name)) {
        compare(where + "." + name, field.type(), value.get(name), found);
      } else if (field.when().equals("always")) {
        found.add(where + "." + name + " is missing");
      }
    });
    for (var one : value.properties()) {
      if (!fields.containsKey(one.getKey())) {
        found.add(where + "." + one.getKey() + " is unexpected");
      }
    }
  }

  private static boolean isPlain(String type, JsonNode value) {
    return switch (type) {
      case "text" -> value.isTextual();
      case "flag" -> value.isBoolean();
      case "flag-text" -> value.isTextual() && value.asText().matches("true|false");
      case "count" -> value.isIntegralNumber() && value.bigIntegerValue().signum() >= 0;
      case "number" -> value.isNumber();
      case "size" -> value.isTextual() && value.asText().matches("[0-9.]+([KMGTPE]i)?B");
      case "span" ->
          value.isTextual() && value.asText().matches("([0-9]+h)?([0-9]+m)?[0-9.]+(s|ms|µs)");
      case "time" ->
          value.isTextual()
              && value
                  .asText()
                  .matches(
                      "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)");
      case "hex" -> value.isTextual() && value.asText().matches("([0-9A-Fa-f]{2})*");
      case "any" -> true;
      default -> false;
    };
  }
}
