package dev.cairn.base.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Maps record components to configuration keys and suggests corrections for unknown keys.
public final class KeyNames {
  private KeyNames() {}

  /// `raftElectionTimeout` is written `raft-election-timeout`. A final `_` avoids a Java keyword,
  /// and is left out.
  static String kebab(String component) {
    var out = new StringBuilder();
    for (int i = 0; i < component.length(); i++) {
      char c = component.charAt(i);
      if (Character.isUpperCase(c) && i > 0) {
        out.append('-');
      }
      out.append(Character.toLowerCase(c));
    }
    return component.endsWith("_") ? out.substring(0, out.length() - 1) : out.toString();
  }

  /// All dotted keys of a configuration, such as `server.addr`, including the table names.
  static List<String> all(Class<?> type) {
    return List.copyOf(onlineEffects(type).keySet());
  }

  /// What [Online] declares for each of those keys.
  public static Map<String, Online.Effect> onlineEffects(Class<?> type) {
    var keys = new LinkedHashMap<String, Online.Effect>();
    collect(type, "", Online.Effect.AFTER_RESTART, keys);
    return keys;
  }

  private static void collect(
      Class<?> type, String prefix, Online.Effect ofTable, Map<String, Online.Effect> keys) {
    for (var component : type.getRecordComponents()) {
      var declared = component.getAnnotation(Online.class);
      var effect = declared == null ? ofTable : declared.value();
      var key = prefix + kebab(component.getName());
      keys.put(key, effect);
      if (isTable(component.getType())) {
        collect(component.getType(), key + ".", effect, keys);
      }
    }
  }

  /// Whether a component of this type is a TOML table of its own.
  static boolean isTable(Class<?> type) {
    return type.isRecord() && type != ByteSize.class;
  }

  /// The known key closest to `unknown`: a misspelling, or the right name in the wrong table.
  public static Optional<String> nearest(String unknown, List<String> known) {
    var normalized = unknown.toLowerCase(Locale.ROOT).replace('_', '-');
    String best = null;
    int bestDistance = Math.max(2, normalized.length() / 3) + 1;
    for (var key : known) {
      var distance =
          lastPart(key).equals(lastPart(normalized)) && !key.equals(normalized)
              ? Math.min(2, distance(normalized, key))
              : distance(normalized, key);
      if (distance < bestDistance) {
        best = key;
        bestDistance = distance;
      }
    }
    return Optional.ofNullable(best);
  }

  private static String lastPart(String key) {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /// Levenshtein's edit distance, two rows at a time.
  private static int distance(String a, String b) {
    var previous = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      var current = new int[b.length() + 1];
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        var substitution = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(substitution, 1 + Math.min(previous[j], current[j - 1]));
      }
      previous = current;
    }
    return previous[b.length()];
  }
}
