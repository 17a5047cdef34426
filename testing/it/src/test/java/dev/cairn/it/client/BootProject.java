package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ExternalProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/// Builds and tests the application in `spring-boot/` with Maven, outside the checkout.
final class BootProject {
  private static final Path CHECKOUT = Path.of("../..");
  private static final String VERSION = System.getProperty("it.cairn.version");

  private BootProject() {}

  /// Returns its jar. `java` runs its tests.
  static Path build(Path home, String bootVersion, Path java) throws IOException {
    var resources = Path.of("src/test/resources/spring-boot");
    Files.writeString(
        home.resolve("pom.xml"),
        Files.readString(resources.resolve("pom.xml"))
            .replace("BOOT_VERSION", bootVersion)
            .replace("CAIRN_VERSION", VERSION));
    copy(resources.resolve("Shop.java"), home.resolve("src/main/java/shop/Shop.java"));
    copy(resources.resolve("ShopTest.java"), home.resolve("src/test/java/shop/ShopTest.java"));
    var options = Files.readString(resources.resolve("OptionsTest.java"));
    if (!bootVersion.startsWith("3.")) {
      options =
          options
              .replace("com.fasterxml.jackson.databind", "tools.jackson.databind")
              .replace("JacksonCodecs", "Jackson3Codecs");
    }
    Files.writeString(home.resolve("src/test/java/shop/OptionsTest.java"), options);
    var maven =
        new ProcessBuilder(
                System.getProperty("it.maven"),
                "-B",
                "-ntp",
                "package",
                "-Djvm=" + java,
                "-DargLine=-XX:TieredStopAtLevel=1",
                "-Dmaven.repo.local=" + repository(home))
            .directory(home.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    maven.environment().remove("MAVEN_PROJECTBASEDIR");
    try (var program = ExternalProgram.start(maven)) {
      assertThat(program.awaitSuccess(Duration.ofMinutes(15)))
          .contains("Tests run: 13, Failures: 0, Errors: 0, Skipped: 0");
    }
    return home.resolve("target/shop-1.jar");
  }

  /// Shares the downloads of the user's repository, but has this build's Cairn.
  private static Path repository(Path home) throws IOException {
    var repository = Files.createDirectories(home.resolve("repository"));
    try (var groups =
        Files.newDirectoryStream(
            Path.of(System.getProperty("it.maven.repository")), group -> !group.endsWith("dev"))) {
      for (var group : groups) {
        Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
      }
    }
    install(CHECKOUT, "cairn", repository);
    var modules =
        Pattern.compile("<module>((?:core|servers|clients)/(.*))</")
            .matcher(Files.readString(CHECKOUT.resolve("pom.xml")));
    while (modules.find()) {
      install(CHECKOUT.resolve(modules.group(1)), "cairn-" + modules.group(2), repository);
    }
    return repository;
  }

  private static void install(Path module, String artifact, Path repository) throws IOException {
    var name = artifact + "-" + VERSION;
    var directory = repository.resolve("dev/cairn", artifact, VERSION);
    copy(module.resolve("pom.xml"), directory.resolve(name + ".pom"));
    var jar = module.resolve("target", name + ".jar");
    if (Files.exists(jar)) {
      copy(jar, directory.resolve(name + ".jar"));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.copy(from, to);
  }
}
