package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the command lines and links of all Markdown files.
final class ManualTest {
  private static final Path ROOT = Path.of("../..");
  private static final DocumentedCommands COMMANDS = new DocumentedCommands();

  @Test
  void everyCommandLineParses() throws IOException {
    var errors = new ArrayList<String>();
    for (var page : pages()) {
      COMMANDS.errors(page).forEach(error -> errors.add(page.file() + ": " + error));
    }
    assertThat(errors).isEmpty();
  }

  @Test
  void everyCommandLineOfThePreviousReleaseParses() throws IOException {
    var page = MarkdownPage.read(ROOT.resolve("testing/compat/releases/0.5/manual.txt"));
    assertThat(page.blockLines()).contains("cairn status");
    assertThat(COMMANDS.errors(page)).isEmpty();
  }

  @Test
  void everyRelativeLinkResolves() throws IOException {
    var broken = new ArrayList<String>();
    for (var page : pages()) {
      page.brokenLinks().forEach(link -> broken.add(page.file() + ": " + link));
    }
    assertThat(broken).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cairn backup log start",
        "cairn backup log --help",
        "cairn help backup log",
        "$ ./cairn log start --no-such-flag",
        "cairn ctl store --timeout soon",
        "A=\"b c\" /opt/cairn/cairn stor ...",
        "cairn export --raw | cairn import --no-such-flag",
        "tikv-server --no-such-flag"
      })
  void aWrongCommandLineIsRejected(String line) {
    assertThat(errors("Run `" + line + "`.")).singleElement().asString().startsWith(line);
    assertThat(errors("1. Run:\n   ```sh\n   " + line + "\n   ```")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cairn backup", "cairn raw get", "cairn log start --flush-interval"})
  void onlyInlineCodeMayBeIncomplete(String line) {
    assertThat(errors("`" + line + "`")).isEmpty();
    assertThat(errors("```\n" + line + "\n```")).hasSize(1);
  }

  @Test
  void variablesAndContinuedLinesAreChecked() {
    assertThat(errors("```\nFLAGS=\"--no-such-flag\"\ncairn ctl store \\\n  $FLAGS\n```"))
        .singleElement()
        .asString()
        .contains("--no-such-flag");
  }

  @Test
  void aMissingFileOrHeadingIsABrokenLink(@TempDir Path dir) throws IOException {
    Files.writeString(dir.resolve("b.md"), "## PD's `data`\n```\n# comment\n```\n");
    var links = "[1](b.md#pds-data) [2](b.md#comment) [`3`](c.md) [4](#top) [5](#end)";
    var page = MarkdownPage.read(Files.writeString(dir.resolve("a.md"), "# Top\n" + links));

    assertThat(page.brokenLinks()).containsExactly("b.md#comment", "c.md", "#end");
  }

  private static List<String> errors(String markdown) {
    return COMMANDS.errors(new MarkdownPage(Path.of("page.md"), markdown));
  }

  /// A template is checked through the page that is generated from it.
  private static List<MarkdownPage> pages() throws IOException {
    var pages = MarkdownPage.below(ROOT);
    assertThat(pages)
        .extracting(MarkdownPage::file)
        .contains(ROOT.resolve("docs/operate/backup.md"));
    return pages.stream().filter(page -> !page.file().toString().endsWith("-template.md")).toList();
  }
}
