package dev.cairn.gateway.mapping;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Compares and combines MQTT topic filters. A topic is a filter without wildcards.
public final class TopicFilters {
  private TopicFilters() {}

  /// Throws [IllegalArgumentException] unless it is valid as a rule's topic, and returns its
  /// filter.
  public static String parse(String text) {
    return TopicPattern.parse(text).filter();
  }

  /// Whether some topic matches both.
  public static boolean overlap(String first, String second) {
    var a = levels(first);
    var b = levels(second);
    // A wildcard does not match a first level such as $SYS.
    if (first.startsWith("$") != second.startsWith("$")) {
      return false;
    }
    for (int i = 0; i < Math.max(a.size(), b.size()); i++) {
      if (isRest(a, i) || isRest(b, i)) {
        return true;
      }
      if (i == a.size() || i == b.size()) {
        return false;
      }
      if (!a.get(i).equals(b.get(i)) && !a.get(i).equals("+") && !b.get(i).equals("+")) {
        return false;
      }
    }
    return true;
  }

  /// The subscriptions for `filters`, since a broker may send a copy of a message for each one that
  /// matches. A filter that another covers is left out. Two that only overlap are replaced by a
  /// wider one if either is in `once`.
  public static List<String> cover(List<String> filters, Set<String> once) {
    var result = new ArrayList<String>();
    var strict = new HashSet<>(once);
    for (var filter : filters) {
      var merged = filter;
      for (int i = 0; i < result.size(); i++) {
        var other = result.get(i);
        var union = union(merged, other);
        boolean isStrict = strict.contains(merged) || strict.contains(other);
        if (overlap(merged, other) && (isStrict || union.equals(merged) || union.equals(other))) {
          if (isStrict) {
            strict.add(union);
          }
          merged = union;
          result.remove(i);
          // The wider filter may overlap those that were passed.
          i = -1;
        }
      }
      result.add(merged);
    }
    return result;
  }

  /// All filters that match `topic`: about three times 2 to the power of its levels.
  public static List<String> matching(String topic) {
    var all = new ArrayList<String>();
    var prefixes = List.of("");
    for (var level : levels(topic)) {
      prefixes.forEach(prefix -> all.add(prefix + "#"));
      var longer = new ArrayList<String>();
      prefixes.forEach(prefix -> longer.addAll(List.of(prefix + level + "/", prefix + "+/")));
      prefixes = longer;
    }
    prefixes.forEach(
        prefix -> all.addAll(List.of(prefix + "#", prefix.substring(0, prefix.length() - 1))));
    return all;
  }

  /// The narrowest filter that covers both.
  private static String union(String first, String second) {
    var a = levels(first);
    var b = levels(second);
    var union = new ArrayList<String>();
    for (int i = 0; i < Math.max(a.size(), b.size()); i++) {
      if (i == a.size() || i == b.size() || isRest(a, i) || isRest(b, i)) {
        union.add("#");
        break;
      }
      union.add(a.get(i).equals(b.get(i)) ? a.get(i) : "+");
    }
    return String.join("/", union);
  }

  private static boolean isRest(List<String> levels, int index) {
    return index < levels.size() && levels.get(index).equals("#");
  }

  private static List<String> levels(String filter) {
    return List.of(filter.split("/", -1));
  }
}
