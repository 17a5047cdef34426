package dev.cairn.http.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The encoding of the API. Bytes are a string if they are text in UTF-8, and otherwise `{"base64":
/// ...}`.
public final class Json {
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(8)
          .maxTokenCount(50_000)
          .maxNameLength(100)
          .maxNumberLength(30)
          .build();
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
              JsonFactory.builder()
                  .streamReadConstraints(LIMITS)
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private Json() {}

  public static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /// A key or a value; null for a missing one.
  public static JsonNode bytes(byte @Nullable [] bytes) {
    if (bytes == null) {
      return MAPPER.nullNode();
    }
    return isText(bytes)
        ? MAPPER.getNodeFactory().textNode(new String(bytes, UTF_8))
        : object().put("base64", Base64.getEncoder().encodeToString(bytes));
  }

  /// JSON takes six bytes for most control characters, which suggest binary data anyway.
  private static boolean isText(byte[] bytes) {
    for (byte each : bytes) {
      if (each >= 0 && each < ' ' && each != '\t' && each != '\n' && each != '\r') {
        return false;
      }
    }
    return Utf8.isWellFormed(bytes);
  }

  public static JsonNode parse(byte[] body) {
    // Jackson would accept some invalid sequences, and so store other bytes than it got.
    if (!Utf8.isWellFormed(body)) {
      throw ApiError.BAD_REQUEST.because("the body is not UTF-8");
    }
    try {
      return MAPPER.readTree(body);
    } catch (IOException e) {
      var reason = e instanceof JacksonException json ? json.getOriginalMessage() : e.getMessage();
      throw new ApiException(ApiError.BAD_REQUEST, "invalid JSON: " + reason, e);
    }
  }

  /// One line, with its line break.
  public static byte[] line(JsonNode node) {
    return (node + "\n").getBytes(UTF_8);
  }
}
