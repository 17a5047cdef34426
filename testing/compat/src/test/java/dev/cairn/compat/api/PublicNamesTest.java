package dev.cairn.compat.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.compat.data.Releases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Scripts, configuration files and dashboards written for a release still find their
/// [PublicNames].
final class PublicNamesTest {
  /// The changelog has the upgrade step for each.
  private static final Set<String> REMOVED_FOR_SAFETY = Set.of("command cairn undo --cluster-id");

  @ParameterizedTest
  @FieldSource("dev.cairn.compat.data.Releases#WITH_FEATURES")
  void noNameIsRemoved(String release) throws Exception {
    var names = new TreeSet<>(Files.readAllLines(Releases.directory(release).resolve("names.txt")));
    assertThat(names.stream().map(name -> name.substring(0, name.indexOf(' '))).distinct())
        .containsExactly("command", "maven", "metric", "resource", "setting", "spring");

    names.removeAll(PublicNames.of(Path.of("../..")));
    names.removeAll(REMOVED_FOR_SAFETY);

    assertThat(names).as("the removed names").isEmpty();
  }
}
