package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;

/// Selects fields by JSON Pointer (RFC 6901), such as `/motor/rpm`.
final class JsonDecoder implements Decoder {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
              DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  @Override
  public String name() {
    return "json";
  }

  @Override
  public void check(String selector) {
    checkArgument(
        selector.isEmpty() || selector.startsWith("/"),
        "'%s' is not a JSON Pointer such as /motor/rpm",
        selector);
  }

  @Override
  public Fields decode(byte[] payload) {
    try {
      var root = JSON.readTree(payload);
      return selector -> {
        var field = root.at(selector);
        checkArgument(!field.isContainerNode(), "'%s' is an object or an array", selector);
        return field.isNull() || field.isMissingNode() ? null : field.asText();
      };
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "invalid JSON: "
              + (e instanceof JsonProcessingException json
                  ? json.getOriginalMessage()
                  : e.getMessage()),
          e);
    }
  }
}
