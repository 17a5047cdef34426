package dev.cairn.compat.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.compat.data.Releases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Scripts, configuration files and dashboards written for the previous release still find their
/// [PublicNames], and TiKV's clients their protocol.
final class PublicNamesTest {
  /// The changelog has the upgrade step for each.
  private static final Set<String> REMOVED_FOR_SAFETY = Set.of("command cairn undo --cluster-id");

  private static final Path RELEASE = Releases.directory(Releases.PREVIOUS);

  @Test
  void noNameIsRemoved() throws Exception {
    var names = new TreeSet<>(Files.readAllLines(RELEASE.resolve("names.txt")));
    assertThat(names.stream().map(name -> name.substring(0, name.indexOf(' '))).distinct())
        .containsExactly("command", "maven", "metric", "resource", "setting", "spring");

    names.removeAll(PublicNames.of(Path.of("../..")));
    names.removeAll(REMOVED_FOR_SAFETY);

    assertThat(names).as("the removed names").isEmpty();
  }

  /// Cairn's own messages and fields are not recorded: the tests of upgrades and stored data cover
  /// them.
  @Test
  void tikvsProtocolKeepsItsMessagesFieldsValuesAndMethods() throws Exception {
    var lines = Files.readAllLines(RELEASE.resolve("kvproto.txt"));
    assertThat(lines).isNotEmpty();
    for (var line : lines) {
      var words = List.of(line.split(" ", -1));
      assertThat(KvprotoListing.members(words.getFirst()))
          .as(words.getFirst())
          .containsAll(words.subList(1, words.size()));
    }
  }
}
