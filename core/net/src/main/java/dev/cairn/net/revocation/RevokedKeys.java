package dev.cairn.net.revocation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.common.hash.Hashing;
import dev.cairn.net.json.Json;
import dev.cairn.rpc.tls.KeyHashes;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A set of revoked keys. Its JSON form is `{"revoked": {"HASH": "NAME", ...}}`. Invalid input
/// throws [IllegalArgumentException].
///
/// @param names for each of the [KeyHashes], a name that is only for display and may be empty
public record RevokedKeys(Map<String, String> names) {
  private static final int NAME_LENGTH_MAX = 64;
  private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

  public static final RevokedKeys NONE = new RevokedKeys(Map.of());

  public RevokedKeys {
    var checked = new TreeMap<String, String>();
    names.forEach((key, name) -> {
      if (!KeyHashes.isValid(key)) {
        throw new IllegalArgumentException(
            "'" + printable(key) + "' is not a key hash of 64 lower-case hex digits");
      }
      checked.put(key, printable(name));
    });
    names = Collections.unmodifiableSortedMap(checked);
  }

  private static String printable(String text) {
    return UNPRINTABLE
        .matcher(text.substring(0, Math.min(text.length(), NAME_LENGTH_MAX)))
        .replaceAll("?")
        .strip();
  }

  public static RevokedKeys fromJson(String json) {
    try {
      var revoked = Json.MAPPER.readTree(json).path("revoked");
      if (!revoked.isObject()) {
        throw new IllegalArgumentException("'revoked' must be an object of key hashes and names");
      }
      var names = new HashMap<String, String>();
      revoked.properties().forEach(entry -> names.put(entry.getKey(), entry.getValue().asText()));
      return new RevokedKeys(names);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the revoked keys are not valid JSON", e);
    }
  }

  public String toJson() {
    var json = Json.MAPPER.createObjectNode();
    names.forEach(json.putObject("revoked")::put);
    return json.toString();
  }

  public boolean contains(String key) {
    return names.containsKey(key);
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  public RevokedKeys with(RevokedKeys others) {
    var union = new HashMap<>(others.names);
    union.putAll(names);
    return new RevokedKeys(union);
  }

  public RevokedKeys without(RevokedKeys others) {
    var rest = new HashMap<>(names);
    rest.keySet().removeAll(others.names.keySet());
    return new RevokedKeys(rest);
  }

  /// Equal for sets of the same keys, whatever their names.
  String digest() {
    return Hashing.sha256().hashString(String.join("", names.keySet()), UTF_8).toString();
  }
}
