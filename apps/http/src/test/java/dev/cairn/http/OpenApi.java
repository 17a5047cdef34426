package dev.cairn.http;

import com.fasterxml.jackson.databind.JsonNode;

/// The server's OpenAPI document, and a check of the keywords that its responses use.
record OpenApi(JsonNode document) {
  JsonNode resolve(JsonNode schema) {
    return schema.has("$ref")
        ? document.requiredAt(schema.get("$ref").asText().substring(1))
        : schema;
  }

  JsonNode schema(String name) {
    return document.requiredAt("/components/schemas/" + name);
  }

  JsonNode request(String path) {
    return document.get("paths").get(path).at("/post/requestBody/content/application~1json");
  }

  JsonNode response(String path) {
    return document
        .get("paths")
        .get(path)
        .requiredAt("/post/responses/200/content/application~1json/schema");
  }

  boolean matches(JsonNode reference, JsonNode value) {
    var schema = resolve(reference);
    if (schema.has("oneOf")) {
      return schema.get("oneOf").valueStream().filter(option -> matches(option, value)).count()
          == 1;
    }
    if (schema.has("enum")) {
      return schema.get("enum").valueStream().anyMatch(value::equals);
    }
    return switch (schema.path("type").asText()) {
      case "null" -> value.isNull();
      case "boolean" -> value.isBoolean();
      case "integer" -> value.isIntegralNumber();
      case "string" ->
          value.isTextual()
              && value.asText().length() >= schema.path("minLength").asInt()
              && value.asText().length() <= schema.path("maxLength").asInt(Integer.MAX_VALUE)
              && value.asText().matches(schema.path("pattern").asText("(?s).*"));
      case "array" ->
          value.isArray()
              && value.valueStream().allMatch(item -> matches(schema.get("items"), item));
      case "object" ->
          value.isObject()
              && schema.path("required").valueStream().allMatch(name -> value.has(name.asText()))
              && value
                  .propertyStream()
                  .allMatch(field ->
                      matches(schema.get("properties").path(field.getKey()), field.getValue()));
      default -> false;
    };
  }
}
