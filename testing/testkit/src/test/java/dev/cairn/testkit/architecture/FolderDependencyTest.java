package dev.cairn.testkit.architecture;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the top-level folders depend downwards only.
final class FolderDependencyTest {
  private static final List<String> LOWEST_FIRST =
      List.of("core", "clients", "servers", "apps", "testing");
  private static final Pattern CAIRN_ARTIFACT = Pattern.compile("<artifactId>cairn-([^<]+)<");

  @Test
  void noPomNamesAModuleOfAHigherFolder() throws IOException {
    var folders = MavenModule.all().stream().collect(toMap(MavenModule::name, MavenModule::folder));
    assertThat(folders.values()).hasSameElementsAs(LOWEST_FIRST);

    for (var module : MavenModule.all()) {
      var allowed = LOWEST_FIRST.subList(0, LOWEST_FIRST.indexOf(module.folder()) + 1);
      var pom = Files.readString(module.directory().resolve("pom.xml"));
      assertThat(CAIRN_ARTIFACT.matcher(pom).results().map(artifact -> artifact.group(1)))
          .as("the modules in the pom of %s/%s", module.folder(), module.name())
          .isNotEmpty()
          .allMatch(used -> allowed.contains(folders.get(used)), "in one of " + allowed);
    }
  }
}
