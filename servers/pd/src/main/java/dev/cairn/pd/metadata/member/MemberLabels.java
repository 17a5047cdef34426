package dev.cairn.pd.metadata.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The stored form of a member's labels: one line `key=value` for each.
///
/// They have a key of their own, beside the [Member] record.
public final class MemberLabels {
  private MemberLabels() {}

  /// Keys must not contain `=`, and nothing may contain a line break.
  public static byte[] encode(Map<String, String> labels) {
    return new TreeMap<>(labels)
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining("\n"))
            .getBytes(UTF_8);
  }

  static Map<String, String> decode(byte @Nullable [] stored) {
    var labels = new TreeMap<String, String>();
    if (stored != null) {
      new String(stored, UTF_8)
          .lines()
          .map(line -> line.split("=", 2))
          .filter(parts -> parts.length == 2)
          .forEach(parts -> labels.put(parts[0], parts[1]));
    }
    return Collections.unmodifiableMap(labels);
  }
}
