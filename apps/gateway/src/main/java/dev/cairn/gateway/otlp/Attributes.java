package dev.cairn.gateway.otlp;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.hash.Hashing;
import com.google.protobuf.TextFormat;
import dev.cairn.gateway.mapping.Series;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts OTLP attributes to labels. The hashes are part of the stored series, and must not
/// change.
final class Attributes {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /// For a label of the resource or scope. The hash covers the rest of a longer value.
  private static final int LABEL_BYTES_MAX = 128;

  private Attributes() {}

  /// The value of the first of `names` that is present, or else an empty one.
  static String device(List<KeyValue> resource, List<String> names) {
    return names.stream()
        .flatMap(name -> find(resource, name).stream())
        .findFirst()
        // Device names are stored, so a list or map keeps the form that release 0.3 gave it.
        .map(value ->
            switch (value.getValueCase()) {
              case STRING_VALUE, BOOL_VALUE, INT_VALUE, DOUBLE_VALUE -> text(value);
              default -> TextFormat.printer().emittingSingleLine(true).printToString(value).strip();
            })
        .orElse("");
  }

  /// The labels that a resource gives to all its series, with its own hash as the id.
  static Map<String, String> ofResource(List<KeyValue> resource) {
    return Map.of(
        Series.SERVICE,
        label(resource, "service.name"),
        "host_name",
        label(resource, "host.name"),
        Series.OTEL_ID,
        Long.toString(hash(resource)));
  }

  /// Adds a scope to the result of [#ofResource].
  static Map<String, String> ofScope(Map<String, String> resource, InstrumentationScope scope) {
    var identity =
        JSON.arrayNode()
            .add(resource.get(Series.OTEL_ID))
            .add(scope.getName())
            .add(scope.getVersion())
            .add(hash(scope.getAttributesList()));
    var labels = new HashMap<>(resource);
    labels.put("otel_scope_name", shorten(scope.getName()));
    labels.put(Series.OTEL_ID, HexFormat.of().toHexDigits(hash(identity)));
    return labels;
  }

  /// Adds a point's attributes, which take precedence, to the result of [#ofScope].
  static Map<String, String> ofPoint(Map<String, String> scope, List<KeyValue> attributes) {
    var labels = new HashMap<String, String>();
    for (var attribute : attributes) {
      var name = Series.sanitize(attribute.getKey());
      if (name.equals(Series.DEVICE) || name.equals(Series.OTEL_ID)) {
        name = "exported_" + name;
      }
      checkArgument(
          labels.put(name, text(attribute.getValue())) == null,
          "two attributes become the label %s",
          name);
    }
    scope.forEach(labels::putIfAbsent);
    return labels;
  }

  /// Depends on the keys, values and types, but not on their order.
  static long hash(List<KeyValue> attributes) {
    var all = JSON.arrayNode();
    for (var attribute : sorted(attributes)) {
      var value = attribute.getValue();
      all.add(attribute.getKey()).add(value.getValueCase().getNumber()).add(json(value));
    }
    return hash(all);
  }

  private static long hash(JsonNode json) {
    return Hashing.murmur3_128().hashString(json.toString(), UTF_8).asLong();
  }

  private static List<KeyValue> sorted(List<KeyValue> attributes) {
    return attributes.stream().sorted(Comparator.comparing(KeyValue::getKey)).toList();
  }

  private static Optional<AnyValue> find(List<KeyValue> attributes, String key) {
    return attributes.stream()
        .filter(attribute -> attribute.getKey().equals(key))
        .map(KeyValue::getValue)
        .findFirst();
  }

  private static String label(List<KeyValue> attributes, String key) {
    return shorten(find(attributes, key).map(Attributes::text).orElse(""));
  }

  private static String shorten(String text) {
    var characters = CharBuffer.wrap(text);
    UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(LABEL_BYTES_MAX), true);
    return text.substring(0, characters.position());
  }

  private static String text(AnyValue value) {
    var json = json(value);
    return json.isContainerNode() ? json.toString() : json.isNull() ? "" : json.asText();
  }

  private static JsonNode json(AnyValue value) {
    return switch (value.getValueCase()) {
      case STRING_VALUE -> JSON.textNode(value.getStringValue());
      case BOOL_VALUE -> JSON.booleanNode(value.getBoolValue());
      case INT_VALUE -> JSON.numberNode(value.getIntValue());
      case DOUBLE_VALUE -> JSON.numberNode(value.getDoubleValue());
      case BYTES_VALUE -> JSON.binaryNode(value.getBytesValue().toByteArray());
      case ARRAY_VALUE -> {
        var list = JSON.arrayNode();
        value.getArrayValue().getValuesList().forEach(element -> list.add(json(element)));
        yield list;
      }
      case KVLIST_VALUE -> {
        var map = JSON.objectNode();
        for (var entry : sorted(value.getKvlistValue().getValuesList())) {
          map.set(entry.getKey(), json(entry.getValue()));
        }
        yield map;
      }
      // Only profiles have a table of strings.
      case STRING_VALUE_STRINDEX, VALUE_NOT_SET -> JSON.nullNode();
    };
  }
}
