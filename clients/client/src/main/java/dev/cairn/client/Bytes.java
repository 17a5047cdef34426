package dev.cairn.client;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Converts the keys and values of the public API. Text is strict UTF-8, because replacing a bad
/// character would make different keys equal.

final class Bytes {
  private Bytes() {}

  static ByteString of(byte[] bytes, String name) {
    return ByteString.copyFrom(Objects.requireNonNull(bytes, () -> name + " is null"));
  }

  static ByteString of(String text, String name) {
    Objects.requireNonNull(text, () -> name + " is null");
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
        throw new IllegalArgumentException(
            name + " has an unpaired surrogate at index " + i + ", which UTF-8 cannot encode");
      }
    }
    return ByteString.copyFromUtf8(text);
  }

  static List<ByteString> ofKeys(Collection<byte[]> keys) {
    return keys.stream().map(key -> of(key, "key")).toList();
  }

  static List<ByteString> ofKeys(String[] keys) {
    return Arrays.stream(keys).map(key -> of(key, "key")).toList();
  }

  static String text(ByteString bytes, String name) {
    if (!bytes.isValidUtf8()) {
      throw new IllegalStateException(
          "the stored " + name + " is not valid UTF-8; read it as byte[]");
    }
    return bytes.toStringUtf8();
  }

  static Map<String, String> textMap(List<KeyValue> pairs) {
    var map = new LinkedHashMap<String, String>();
    pairs.forEach(pair -> map.put(pair.keyString(), pair.valueString()));
    return Collections.unmodifiableMap(map);
  }
}
