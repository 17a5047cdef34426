package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.Map;

/// A name with labels, both valid in Prometheus. An empty label is the same as none.
public record Series(String name, Map<String, String> labels) {
  /// The label that the gateway adds.
  public static final String DEVICE = "device";

  /// The label that holds a hash of an OTLP resource and scope.
  public static final String OTEL_ID = "otel_id";

  /// The label that holds the name of an OTLP service.
  public static final String SERVICE = "service_name";

  private static final int LENGTH_MAX = 512;
  private static final int LABELS_MAX = 16;

  // An OTLP series also has the labels of its resource and scope.
  private static final int OTLP_LENGTH_MAX = 1_024;
  private static final int OTLP_LABELS_MAX = 24;

  private static final CharMatcher NAME_CHARACTER =
      CharMatcher.inRange('a', 'z')
          .or(CharMatcher.inRange('A', 'Z'))
          .or(CharMatcher.anyOf("0123456789_"))
          .precomputed();

  public Series {
    checkName(name);
    checkArgument(
        !name.startsWith("cairn_") && !name.equals("up"), "the name '%s' is reserved", name);
    if (labels.size() > LABELS_MAX) {
      int max = labels.containsKey(OTEL_ID) ? OTLP_LABELS_MAX : LABELS_MAX;
      checkArgument(labels.size() <= max, "%s has more than %s labels", name, max);
    }
    labels =
        ImmutableSortedMap.copyOf(
            labels.containsValue("") ? Maps.filterValues(labels, text -> !text.isEmpty()) : labels);
    int length = name.length();
    for (var label : labels.entrySet()) {
      checkName(label.getKey());
      checkArgument(!label.getKey().equals(DEVICE), "the label 'device' is reserved");
      // This also rejects text that has no UTF-8 form.
      length += label.getKey().length() + Utf8.encodedLength(label.getValue());
    }
    if (length > LENGTH_MAX) {
      int max = labels.containsKey(OTEL_ID) ? OTLP_LENGTH_MAX : LENGTH_MAX;
      checkArgument(length <= max, "a name and its labels exceed %s bytes", max);
    }
  }

  private static void checkName(String name) {
    checkArgument(
        !name.isEmpty()
            && NAME_CHARACTER.matchesAllOf(name)
            && !Character.isDigit(name.charAt(0))
            && !name.startsWith("__"),
        "'%s' is not a valid name: use letters, digits and underscores, and begin with a letter",
        name);
  }

  /// Replaces the characters that a name cannot have.
  public static String sanitize(String name) {
    checkArgument(name.length() <= LENGTH_MAX, "a name exceeds %s bytes", LENGTH_MAX);
    return NAME_CHARACTER.negate().replaceFrom(name, '_');
  }

  /// In the Prometheus text format, with the device as the first label.
  public String format(String device) {
    var text = new StringBuilder(name).append('{').append(label(DEVICE, device));
    labels.forEach((key, value) -> text.append(',').append(label(key, value)));
    return text.append('}').toString();
  }

  private static String label(String key, String text) {
    return key
        + "=\""
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")
        + '"';
  }
}
