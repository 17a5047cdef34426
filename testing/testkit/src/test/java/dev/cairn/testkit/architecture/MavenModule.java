package dev.cairn.testkit.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A module of the root pom.
record MavenModule(Path directory) {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  /// All modules that have main sources in Java.
  static List<MavenModule> withMainCode() {
    return all().stream()
        .filter(module -> Files.isDirectory(module.directory.resolve("src/main/java")))
        .toList();
  }

  static List<MavenModule> all() {
    try {
      return MODULE
          .matcher(Files.readString(ROOT.resolve("pom.xml")))
          .results()
          .map(module -> new MavenModule(ROOT.resolve(module.group(1))))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String name() {
    return directory.getFileName().toString();
  }

  String folder() {
    return directory.getParent().getFileName().toString();
  }

  /// The compiled main classes.
  Path classes() {
    return directory.resolve("target/classes");
  }
}
