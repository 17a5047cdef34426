package dev.cairn.http.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Longs;
import dev.cairn.client.Range;
import dev.cairn.client.typed.Codecs;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The fields of one JSON object in a request. A missing, unknown or mistyped field throws
/// [ApiException], which names it.
public final class Fields {
  public static final int ITEMS_MAX = 1_000;

  /// JavaScript may have rounded a greater number.
  private static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,19}");

  private final JsonNode object;
  private final String path;

  private Fields(JsonNode object, String path, List<String> known) {
    this.object = object;
    this.path = path.isEmpty() ? "" : path + ".";
    if (!object.isObject()) {
      throw ApiError.BAD_REQUEST.because(
          (path.isEmpty() ? "the body" : path) + " must be a JSON object");
    }
    for (var field : object.properties()) {
      if (!known.contains(field.getKey())) {
        throw invalid(field.getKey(), "is unknown; the fields are " + String.join(", ", known));
      }
    }
  }

  public static Fields of(JsonNode body, List<String> known) {
    return new Fields(body, "", known);
  }

  /// Whether an optional field is set. Null counts as not set.
  public boolean has(String name) {
    return object.hasNonNull(name);
  }

  public String text(String name) {
    var node = required(name);
    if (!node.isTextual()) {
      throw invalid(name, "must be a string");
    }
    return new String(bytes(name, node), UTF_8);
  }

  public boolean flag(String name) {
    if (has(name) && !object.get(name).isBoolean()) {
      throw invalid(name, "must be true or false");
    }
    return object.path(name).booleanValue();
  }

  /// A JSON number, or decimal text.
  public long integer(String name, long min, long max) {
    var node = required(name);
    var value = INTEGER.matcher(node.asText()).matches() ? Longs.tryParse(node.asText()) : null;
    if (value == null || value < min || value > max) {
      throw invalid(name, "must be an integer from " + min + " to " + max);
    }
    if (node.isNumber() && (value > SAFE_INTEGER_MAX || value < -SAFE_INTEGER_MAX)) {
      throw invalid(name, "must be a string, because JavaScript rounds a number of this size");
    }
    return value;
  }

  public byte[] bytes(String name) {
    return bytes(name, required(name));
  }

  private byte[] bytes(String name, JsonNode node) {
    try {
      if (node.isTextual()) {
        return Codecs.STRING.encode(node.textValue());
      }
      if (node.size() == 1 && node.path("base64").isTextual()) {
        return Base64.getDecoder().decode(node.get("base64").textValue());
      }
    } catch (IllegalArgumentException e) {
      throw new ApiException(
          ApiError.BAD_REQUEST, path + name + " is invalid: " + e.getMessage(), e);
    }
    throw invalid(name, "must be a string, or an object with one field, base64");
  }

  /// The field must be present, so that one that is left out by mistake does not mean null.
  public byte @Nullable [] bytesOrNull(String name) {
    return required(name).isNull() ? null : bytes(name);
  }

  public List<byte[]> bytesList(String name) {
    return list(name, this::bytes);
  }

  public Fields object(String name, String... known) {
    return new Fields(required(name), path + name, List.of(known));
  }

  public List<Fields> objects(String name, String... known) {
    return list(name, (item, node) -> new Fields(node, path + item, List.of(known)));
  }

  private <T> List<T> list(String name, BiFunction<String, JsonNode, T> read) {
    var array = required(name);
    if (!array.isArray() || array.size() > ITEMS_MAX) {
      throw invalid(name, "must be an array of at most " + ITEMS_MAX + " items");
    }
    return IntStream.range(0, array.size())
        .mapToObj(i -> read.apply(name + "[" + i + "]", array.get(i)))
        .toList();
  }

  /// The keys that `prefix`, or `start` and `end`, select; all keys without them.
  public Range range() {
    if (has("prefix")) {
      if (has("start") || has("end")) {
        throw invalid("prefix", "cannot be combined with start or end");
      }
      return Range.prefix(bytes("prefix"));
    }
    var start = has("start") ? bytes("start") : new byte[0];
    return has("end") ? Range.of(start, bytes("end")) : Range.from(start);
  }

  private JsonNode required(String name) {
    if (!object.has(name)) {
      throw invalid(name, "is missing");
    }
    return object.get(name);
  }

  public ApiException invalid(String name, String problem) {
    return ApiError.BAD_REQUEST.because(path + name + " " + problem);
  }
}
