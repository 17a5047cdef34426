package dev.cairn.runner;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Selects tests by name, as in `LeaseTest,*PageTest,raw.RawTtlIT#first+second*`.
record NamePatterns(List<String> patterns) {
  static NamePatterns parse(String list) {
    if (!list.matches("[\\w\\s.,*#+]*")) {
      throw new IllegalArgumentException(
          "a test's name may have only letters, digits, _, ., * and #method+method: " + list);
    }
    return new NamePatterns(
        Stream.of(list.split(",", -1)).map(String::strip).filter(each -> !each.isEmpty()).toList());
  }

  boolean isEmpty() {
    return patterns.isEmpty();
  }

  /// A regular expression for the selected methods of the class, or empty if it is not selected.
  Optional<String> methods(String className) {
    var methods =
        patterns.stream()
            .map(pattern -> (pattern.contains("#") ? pattern : pattern + "#*").split("#", 2))
            .filter(parts -> className.matches("(.*\\.)?" + regex(parts[0])))
            .flatMap(parts -> Stream.of(parts[1].split("\\+", -1)))
            .map(NamePatterns::regex)
            .collect(joining("|"));
    return methods.isEmpty() ? Optional.empty() : Optional.of(methods);
  }

  private static String regex(String glob) {
    return Stream.of(glob.split("\\*", -1)).map(Pattern::quote).collect(joining(".*"));
  }
}
