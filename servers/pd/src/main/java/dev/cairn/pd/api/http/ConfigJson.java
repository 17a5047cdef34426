package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Converts settings to and from the JSON of upstream's tools: booleans as strings, durations as
/// `1h0m0s`, sizes as whole MiB, lists as comma-separated strings.
final class ConfigJson {
  private ConfigJson() {}

  static ObjectNode toJson(Map<String, Object> settings) {
    var out = JsonNodeFactory.instance.objectNode();
    settings.forEach((name, value) -> {
      switch (value) {
        case Boolean flag -> out.put(name, flag.toString());
        case Integer number -> out.put(name, number);
        case Long number -> out.put(name, number);
        case Double number -> out.put(name, number);
        case ByteSize size -> out.put(name, UnitFormat.mebibytes(size.bytes()));
        case Duration duration -> out.put(name, UnitFormat.duration(duration));
        default -> out.put(name, ConfigText.toFlag(value));
      }
    });
    return out;
  }

  /// Reads an object's settings as strings, dropping any section prefix from the keys.
  ///
  /// @param current the current values; a number given for a size means MiB
  static Map<String, String> fromJson(JsonNode body, Map<String, Object> current) {
    if (!body.isObject() || body.isEmpty()) {
      throw new IllegalArgumentException("the body must be an object with at least one setting");
    }
    var out = new LinkedHashMap<String, String>();
    body.properties()
        .forEach(entry -> {
          var value = entry.getValue();
          if (value.isContainerNode() || value.isNull()) {
            throw new IllegalArgumentException(
                entry.getKey() + " must be a string, a number or a boolean");
          }
          var key = entry.getKey().substring(entry.getKey().indexOf('.') + 1);
          boolean inMebibytes = current.get(key) instanceof ByteSize && value.isNumber();
          out.put(key, value.asText() + (inMebibytes ? "MiB" : ""));
        });
    return out;
  }
}
