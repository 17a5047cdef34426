package dev.cairn.tools.transfer;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.cairn.client.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;

/// Converts the lines of an export to and from JSON.
///
/// ```
/// export = header pair* end
/// header = {"format": "cairn-export", "version": 1, "mode": "raw" | "txn", "timestamp"?: STRING}
/// pair   = {"key" | "key_base64": STRING, "value" | "value_base64": STRING, "expires_at"?: SECONDS}
/// end    = {"end": true, "count": PAIRS}
/// ```
///
/// The timestamp is a string because many JSON tools round numbers above 2^53.
final class ExportFormat {
  private static final String NAME = "cairn-export";
  private static final int VERSION = 1;
  private static final String BASE64 = "_base64";
  static final String EXAMPLE = "{\"key\":\"k\",\"value\":\"v\"}";
  static final String EXPIRES_AT = "expires_at";
  static final List<String> PAIR_FIELDS =
      List.of("key", "key" + BASE64, "value", "value" + BASE64, EXPIRES_AT);

  /// In 2001. A smaller number is probably a TTL, and its pair would be dropped as expired.
  private static final long EXPIRES_AT_MIN = 1_000_000_000L;

  /// In 2286. A larger number is probably in milliseconds.
  static final long EXPIRES_AT_MAX = 9_999_999_999L;

  static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(LineReader.BYTES_MAX).build())
              .build());

  private ExportFormat() {}

  /// The JSON of `line`, without a line break.
  static String format(ExportLine line) {
    var out = JSON.createObjectNode();
    switch (line) {
      case ExportLine.Header(var mode, var timestamp) -> {
        out.put("format", NAME).put("version", VERSION).put("mode", mode.text());
        if (timestamp != 0) {
          out.put("timestamp", Long.toString(timestamp));
        }
      }
      case ExportLine.Pair(var data, var expiresAt) -> {
        putBytes(out, "key", data.key());
        putBytes(out, "value", data.value());
        if (expiresAt != ExportLine.Pair.NEVER) {
          out.put(EXPIRES_AT, expiresAt);
        }
      }
      case ExportLine.End(var count) -> out.put("end", true).put("count", count);
    }
    return out.toString();
  }

  static void putBytes(ObjectNode out, String field, byte[] bytes) {
    if (isText(bytes)) {
      out.put(field, new String(bytes, UTF_8));
    } else {
      out.put(field + BASE64, Base64.getEncoder().encodeToString(bytes));
    }
  }

  private static boolean isText(byte[] bytes) {
    for (byte b : bytes) {
      if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
        return false;
      }
    }
    return ByteString.copyFrom(bytes).isValidUtf8();
  }

  /// Parses a line that is not blank. Throws [IllegalArgumentException] with the cause.
  static ExportLine parse(String line) {
    return parse(parseObject(line));
  }

  static ExportLine parse(JsonNode object) {
    if (object.has("format")) {
      return parseHeader(object);
    }
    if (object.has("end")) {
      checkFields(object, List.of("end", "count"));
      checkArgument(object.path("end").booleanValue(), "\"end\" must be true");
      return new ExportLine.End(integer(object, "count"));
    }
    checkFields(object, PAIR_FIELDS);
    var data = KeyValue.of(bytes(object, "key"), bytes(object, "value"));
    if (!object.hasNonNull(EXPIRES_AT)) {
      return new ExportLine.Pair(data, ExportLine.Pair.NEVER);
    }
    long expiresAt = integer(object, EXPIRES_AT);
    checkArgument(
        expiresAt >= EXPIRES_AT_MIN && expiresAt <= EXPIRES_AT_MAX,
        "\"expires_at\" must be a time in seconds since 1970, but is %s",
        expiresAt);
    return new ExportLine.Pair(data, expiresAt);
  }

  private static JsonNode parseObject(String line) {
    try (var parser = JSON.createParser(line)) {
      JsonNode object = JSON.readTree(parser);
      checkArgument(
          object != null && object.isObject() && parser.nextToken() == null,
          "expected exactly one JSON object on the line");
      return object;
    } catch (JsonProcessingException e) {
      throw invalidJson(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static IllegalArgumentException invalidJson(JsonProcessingException e) {
    var reason = e.getOriginalMessage().replaceFirst(" \\(start marker at .*", "");
    return new IllegalArgumentException("invalid or truncated JSON (" + reason + ")", e);
  }

  private static ExportLine.Header parseHeader(JsonNode object) {
    checkArgument(
        object.path("format").asText().equals(NAME), "\"format\" must be \"" + NAME + "\"");
    long version = integer(object, "version");
    checkArgument(version == VERSION, "this release cannot read version %s of the format", version);
    checkFields(object, List.of("format", "version", "mode", "timestamp"));
    for (var mode : DataMode.values()) {
      if (mode.text().equals(object.path("mode").asText())) {
        return new ExportLine.Header(mode, object.path("timestamp").asLong());
      }
    }
    throw new IllegalArgumentException("\"mode\" must be \"raw\" or \"txn\"");
  }

  private static void checkFields(JsonNode object, List<String> known) {
    for (var field : object.properties()) {
      if (!known.contains(field.getKey())) {
        throw new IllegalArgumentException(
            "unknown field \"%s\" (known: %s)".formatted(field.getKey(), String.join(", ", known)));
      }
    }
  }

  private static byte[] bytes(JsonNode object, String name) {
    boolean encoded = object.has(name + BASE64);
    checkArgument(
        encoded != object.has(name), "expected either \"%s\" or \"%s\"", name, name + BASE64);
    var field = encoded ? name + BASE64 : name;
    checkArgument(
        object.path(field).isTextual(),
        "\"%s\" must be a string (jq's tostring converts other JSON)",
        field);
    var text = object.path(field).asText();
    if (!encoded) {
      checkArgument(UTF_8.newEncoder().canEncode(text), "\"%s\" has an unpaired surrogate", field);
      return text.getBytes(UTF_8);
    }
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + field + "\" is not Base64", e);
    }
  }

  private static long integer(JsonNode object, String field) {
    var node = object.path(field);
    checkArgument(
        node.canConvertToExactIntegral() && node.canConvertToLong(),
        "\"%s\" must be a whole number",
        field);
    return node.asLong();
  }
}
