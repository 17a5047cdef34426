package dev.cairn.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The distinct Java snippets and commands of a user manual, each with the first page that has it.
///
/// @param commands the text after `cairn`, without comments and redirections
record Manual(String name, Map<String, String> snippets, Map<String, String> commands) {
  static final Path ROOT = Path.of("../..");

  private static final String PREVIOUS_RELEASE = "0.5";
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```");
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)(?:^ *|\\$ |\\| |&& |\\$\\()(?:\\S*/)?cairn +(?![ =])"
              + "((?:\"[^\"\\n]*\"|'[^'\\n]*'|[^|;&<>#)\\n])+)");

  /// README, and `docs` without `internals`.
  static Manual current() throws IOException {
    var pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
    try (var files = Files.walk(ROOT.resolve("docs"))) {
      files
          .filter(file -> file.toString().endsWith(".md"))
          .filter(file -> !file.startsWith(ROOT.resolve("docs/internals")))
          .sorted()
          .forEach(pages::add);
    }
    var manual = new Manual("the manual", new LinkedHashMap<>(), new LinkedHashMap<>());
    for (var page : pages) {
      manual.add(ROOT.relativize(page).toString(), Files.readString(page));
    }
    return manual;
  }

  /// What `testing/compat/record-manual` has recorded.
  static Manual previous() throws IOException {
    var file = ROOT.resolve("testing/compat/releases", PREVIOUS_RELEASE, "manual.txt");
    var manual =
        new Manual(
            "the manual of " + PREVIOUS_RELEASE, new LinkedHashMap<>(), new LinkedHashMap<>());
    for (var page : Files.readString(file).split("(?m)^# (?=\\S+\\.md$)", -1)) {
      manual.add(page.lines().findFirst().orElse(""), page);
    }
    return manual;
  }

  /// The entries of all manuals, each once, with the place where it is first shown.
  static Map<String, String> union(
      List<Manual> manuals, Function<Manual, Map<String, String>> entries) {
    var places = new LinkedHashMap<String, String>();
    for (var manual : manuals) {
      entries
          .apply(manual)
          .forEach((code, page) -> places.putIfAbsent(code, page + " in " + manual.name()));
    }
    return places;
  }

  /// Prints how many of the entries have each treatment.
  @SuppressWarnings("SystemOut") // The numbers are a result of the test.
  void report(String what, Map<String, String> entries, Function<String, String> treatment) {
    var counts = new TreeMap<String, Integer>();
    entries.keySet().forEach(code -> counts.merge(treatment.apply(code), 1, Integer::sum));
    System.out.println(what + " of " + name + ": " + counts);
  }

  private void add(String page, String text) {
    for (var block : BLOCK.matcher(text).results().toList()) {
      if (block.group(1).equals("java")) {
        snippets.putIfAbsent(block.group(2).stripIndent(), page);
      } else {
        COMMAND
            .matcher(block.group(2).replace("\\\n", " "))
            .results()
            .forEach(
                found -> commands.putIfAbsent(found.group(1).strip().replaceAll(" +", " "), page));
      }
    }
  }
}
