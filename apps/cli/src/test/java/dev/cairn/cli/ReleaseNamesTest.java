package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The manual names releases by number. Only one table gives their commits.
final class ReleaseNamesTest {
  private static final Path ROOT = Path.of("../..");
  private static final Path UPGRADES = ROOT.resolve("docs/operate/upgrades.md");

  /// A row of that table. The group is the commit's shortest abbreviation.
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| \\d+\\.\\d+ \\| ([0-9a-f]{7})[0-9a-f]* \\|.*$");

  @Test
  void onlyTheTableOfReleasesNamesTheirCommits() throws IOException {
    assertThat(mentions(MarkdownPage.below(ROOT))).isEmpty();
  }

  @Test
  void aCommitInProseOrInAnotherPagesTableIsFound() throws IOException {
    var commit = commits().getLast();
    var row = "| 0.3 | " + commit + " | 3 |\n";
    var other = Path.of("other.md");

    assertThat(mentions(List.of(new MarkdownPage(UPGRADES, row)))).isEmpty();
    assertThat(mentions(List.of(new MarkdownPage(UPGRADES, row + "Since " + commit)))).hasSize(1);
    assertThat(mentions(List.of(new MarkdownPage(other, row))))
        .containsExactly("other.md: " + commit);
  }

  private static List<String> mentions(List<MarkdownPage> pages) throws IOException {
    var commits = commits();
    var mentions = new ArrayList<String>();
    for (var page : pages) {
      var text =
          page.file().equals(UPGRADES) ? ROW.matcher(page.text()).replaceAll("") : page.text();
      commits.stream()
          .filter(text::contains)
          .forEach(commit -> mentions.add(page.file() + ": " + commit));
    }
    return mentions;
  }

  private static List<String> commits() throws IOException {
    var commits =
        ROW.matcher(MarkdownPage.read(UPGRADES).text()).results().map(row -> row.group(1)).toList();
    assertThat(commits).hasSizeGreaterThanOrEqualTo(3);
    return commits;
  }
}
