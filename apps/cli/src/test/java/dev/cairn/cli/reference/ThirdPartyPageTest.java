package dev.cairn.cli.reference;

import static dev.cairn.cli.reference.GeneratedPage.header;
import static dev.cairn.cli.reference.GeneratedPage.row;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates `THIRD-PARTY.md` from the POMs of the jars in a release and checks that it is current.
final class ThirdPartyPageTest {
  private static final GeneratedPage PAGE = new GeneratedPage("THIRD-PARTY.md");

  /// The libraries of the runtime class path, which a release packs. This module's POM writes it.
  private static final Path SHIPPED = Path.of("target/shipped-libraries.txt");

  private record Group(String name, String licences) {}

  @Test
  void pageHasTheLicenceOfEveryShippedJar() throws IOException {
    var table = new StringBuilder(header("Group", "Artifacts", "Licences"));
    shipped().stream()
        .collect(
            groupingBy(
                pom -> new Group(pom.group(), licences(pom)),
                LinkedHashMap::new,
                mapping(ThirdPartyPageTest::name, joining(", "))))
        .forEach(
            (group, artifacts) -> table.append(row(group.name(), artifacts, group.licences())));

    PAGE.check(PAGE.template().replace("{libraries}\n", table));
  }

  @Test
  void guavaIsTheJreVariant() throws IOException {
    assertThat(shipped())
        .filteredOn(pom -> pom.artifact().equals("guava"))
        .singleElement()
        .matches(pom -> pom.version().endsWith("-jre"));
  }

  private static List<Pom> shipped() throws IOException {
    assertThat(SHIPPED).as("the list that Maven writes before the tests").exists();
    var jars = Files.readString(SHIPPED).strip().split(File.pathSeparator, -1);
    // One known artifact shows where the repository is.
    var picocli =
        Stream.of(jars).filter(jar -> jar.contains("/info/picocli/")).findFirst().orElseThrow();
    var repository = Path.of(picocli.substring(0, picocli.lastIndexOf("/info/picocli/")));
    return Stream.of(jars)
        .map(jar -> Pom.of(repository, Path.of(jar)))
        .distinct()
        .sorted(Comparator.comparing(Pom::group).thenComparing(Pom::artifact))
        .toList();
  }

  /// Maven chooses Brotli4j's native library by the system that it runs on.
  private static String name(Pom pom) {
    return pom.artifact().replaceFirst("^native-(linux|osx|windows)-.*", "native-PLATFORM");
  }

  private static String licences(Pom pom) {
    var licences = pom.licences();
    assertThat(licences).as("the licences of %s", pom).isNotEmpty();
    return licences.stream()
        .map(each ->
            each.url().startsWith("http")
                ? "[%s](%s)".formatted(each.name(), each.url())
                : each.name())
        .collect(joining("; "));
  }
}
