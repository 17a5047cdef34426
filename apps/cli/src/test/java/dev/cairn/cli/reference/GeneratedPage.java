package dev.cairn.cli.reference;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/// A page `NAME.md` whose prose is in the resource `name-template.md`.
///
/// @param path relative to the root of the repository
record GeneratedPage(String path) {
  private static final String UPDATE_PROPERTY = "cairn.updateDocs";

  String template() throws IOException {
    var name = Path.of(path).getFileName().toString().toLowerCase(Locale.ROOT);
    return Files.readString(Path.of("src/test/resources", name.replace(".md", "-template.md")))
        .replace("{update-property}", UPDATE_PROPERTY);
  }

  /// Fails unless the page has this text. With the update property, rewrites the page first.
  void check(String text) throws IOException {
    var page = Path.of("../..", path);
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(page, text);
    }
    assertThat(Files.readString(page))
        .withFailMessage(
            "%s is out of date: run this test with -D%s=true to rewrite it", path, UPDATE_PROPERTY)
        .isEqualTo(text);
  }

  static String header(String... titles) {
    return row(titles) + "|---".repeat(titles.length) + "|\n";
  }

  static String row(String... cells) {
    return Stream.of(cells)
        .map(cell -> cell.replace("|", "\\|"))
        .collect(joining(" | ", "| ", " |\n"));
  }

  /// Escapes plain text that Markdown would take for HTML or emphasis.
  static String escape(String text) {
    return text.replaceAll("[\\\\<*]", "\\\\$0");
  }
}
