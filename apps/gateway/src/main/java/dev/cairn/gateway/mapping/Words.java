package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlTable;

/// The numbers that words stand for, in any case. Immutable.
///
/// @param own those of the mapping, in lower case
record Words(Map<String, Double> own) {
  /// Stands for every word that is not listed.
  private static final String OTHER = "*";

  /// Stands for every text that is not listed, even a number, as a tag's ID may look like one.
  private static final String ANY = "**";

  /// Words such as `open` and `closed` are left out, since either can mean 1.
  private static final Map<String, Double> BUILT_IN =
      Map.ofEntries(
          Map.entry("true", 1.0),
          Map.entry("false", 0.0),
          Map.entry("on", 1.0),
          Map.entry("off", 0.0),
          Map.entry("yes", 1.0),
          Map.entry("no", 0.0),
          Map.entry("online", 1.0),
          Map.entry("offline", 0.0),
          Map.entry("nan", Double.NaN),
          Map.entry("+nan", Double.NaN),
          Map.entry("-nan", Double.NaN),
          Map.entry("inf", Double.POSITIVE_INFINITY),
          Map.entry("+inf", Double.POSITIVE_INFINITY),
          Map.entry("-inf", Double.NEGATIVE_INFINITY),
          Map.entry("infinity", Double.POSITIVE_INFINITY),
          Map.entry("+infinity", Double.POSITIVE_INFINITY),
          Map.entry("-infinity", Double.NEGATIVE_INFINITY));

  /// Reads a rule's key `words`, and returns the words of each of `values`. A number in it applies
  /// to all values, and a table to the value of that name.
  static Map<String, Words> parse(@Nullable Object setting, Set<String> values) {
    checkArgument(
        setting == null || setting instanceof TomlTable,
        "words expects a table such as { open = 1, closed = 0 }");
    var shared = new HashMap<String, Double>();
    var byValue = new HashMap<String, Map<String, Double>>();
    if (setting instanceof TomlTable table) {
      for (var key : table.keySet()) {
        if (table.get(List.of(key)) instanceof TomlTable inner) {
          checkArgument(
              values.contains(key), "words.%s is a table, but no value has that name", key);
          var words = byValue.computeIfAbsent(key, _ -> new HashMap<>());
          inner.keySet().forEach(word -> add(inner, word, words));
        } else {
          add(table, key, shared);
        }
      }
    }
    var result = new HashMap<String, Words>();
    for (var name : values) {
      var words = new HashMap<>(shared);
      words.putAll(byValue.getOrDefault(name, Map.of()));
      result.put(name, new Words(Map.copyOf(words)));
    }
    return result;
  }

  private static void add(TomlTable table, String word, Map<String, Double> words) {
    if (!(table.get(List.of(word)) instanceof Number number)) {
      throw new IllegalArgumentException("the word '" + word + "' needs a number, without quotes");
    }
    checkArgument(!word.isBlank(), "a word cannot be empty");
    checkArgument(
        words.put(fold(word.strip()), number.doubleValue()) == null,
        "the word '%s' is defined twice; case is ignored",
        word);
  }

  /// What the mapping lists for `text`, which may also look like a number.
  @Nullable Double listed(String text) {
    return own.isEmpty() ? null : own.getOrDefault(fold(text), own.get(ANY));
  }

  /// What a word that the mapping does not list stands for.
  @Nullable Double unlisted(String text) {
    var builtIn = BUILT_IN.get(fold(text));
    return builtIn == null ? own.get(OTHER) : builtIn;
  }

  static boolean isNonFinite(String text) {
    return !Double.isFinite(BUILT_IN.getOrDefault(fold(text), 0.0));
  }

  private static String fold(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
