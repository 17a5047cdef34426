package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Selects fields by JSON Pointer (RFC 6901), such as `/motor/rpm`.
///
/// A payload that is not valid JSON is read a second time, allowing for what firmware writes:
/// padding, a bare `nan`, numbers such as `+021.5`, and other encodings in unmapped fields.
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
  private static final CharMatcher TOKEN_END = CharMatcher.anyOf("{}[],:\" \t\r\n").precomputed();

  private final boolean acceptsBareText;

  /// Has only the selectors of a mapping.
  private final Map<String, JsonPointer> pointers = new ConcurrentHashMap<>();

  /// With `acceptsBareText`, a payload such as `ON` is read as a string.
  JsonDecoder(boolean acceptsBareText) {
    this.acceptsBareText = acceptsBareText;
  }

  /// A parsed payload.
  final class Document implements Fields {
    private final JsonNode root;
    private final boolean isFromText;

    private Document(JsonNode root, boolean isFromText) {
      this.root = root;
      this.isFromText = isFromText;
    }

    JsonNode root() {
      return root;
    }

    @Override
    public @Nullable String get(String selector) {
      return text(root.at(pointers.computeIfAbsent(selector, JsonPointer::compile)), selector);
    }

    @Nullable String text(JsonNode field, String selector) {
      if (field.isContainerNode()) {
        throw new BadFieldException("'" + selector + "' is an object or an array");
      }
      if (field.isNull() || field.isMissingNode()) {
        return null;
      }
      return isFromText ? PayloadText.checked(field.asText(), selector) : field.asText();
    }
  }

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
    if (acceptsBareText && beginsWithWord(payload)) {
      return bare(PayloadText.of(payload).strip());
    }
    try {
      return new Document(JSON.readTree(payload), false);
    } catch (IOException _) {
      return decodeLeniently(PayloadText.of(payload).strip());
    }
  }

  /// Saves an exception for each `ON` and `OFF`. The second letter rules out UTF-16.
  private static boolean beginsWithWord(byte[] payload) {
    return payload.length > 1 && Character.isLetter(payload[0]) && Character.isLetter(payload[1]);
  }

  private Document bare(String text) {
    return new Document(text.equals("null") ? NullNode.instance : new TextNode(text), true);
  }

  private Document decodeLeniently(String text) {
    if (acceptsBareText
        && !text.startsWith("{")
        && !text.startsWith("[")
        && !text.startsWith("\"")) {
      return bare(text);
    }
    try {
      return new Document(JSON.readTree(quoteNumbers(text)), true);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
    }
  }

  /// Turns each number that is a value into a string, whether or not JSON allows its form.
  private static String quoteNumbers(String text) {
    var result = new StringBuilder();
    for (int start = 0; start < text.length(); ) {
      int end = tokenEnd(text, start);
      var token = text.substring(start, end);
      boolean isNumber = Numbers.parse(token) != null || Words.isNonFinite(token);
      result.append(isNumber && !text.startsWith(":", end) ? '"' + token + '"' : token);
      start = end;
    }
    return result.toString();
  }

  private static int tokenEnd(String text, int start) {
    if (text.charAt(start) != '"') {
      int end = TOKEN_END.indexIn(text, start);
      return end < 0 ? text.length() : Math.max(end, start + 1);
    }
    int end = start + 1;
    while (end < text.length() && text.charAt(end) != '"') {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    return Math.min(end + 1, text.length());
  }
}
