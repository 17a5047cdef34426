package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an application gets by depending on `cairn-client`.
final class ClassPathTest {
  private static final int JAVA_17 = 61;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "org/rocksdb",
        "one/profiler",
        "io/prometheus",
        "org/tomlj",
        "dev/cairn/server",
        "dev/cairn/net/status",
        "dev/cairn/net/debug"
      })
  void serverCodeIsNotOnTheClassPath(String directory) {
    assertThat(CairnClient.class.getClassLoader().getResource(directory)).isNull();
  }

  @Test
  void everyClassRunsOnJava17() throws IOException {
    var entries =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.isEmpty() && !entry.endsWith("test-classes"))
            .filter(entry -> !entry.endsWith("-tests.jar"))
            .toList();
    assertThat(entries).anyMatch(entry -> entry.contains("grpc-netty"));
    for (var entry : entries) {
      var path = Path.of(entry);
      if (Files.isDirectory(path)) {
        checkClasses(entry, path);
      } else {
        try (var jar = FileSystems.newFileSystem(path)) {
          checkClasses(entry, jar.getPath("/"));
        }
      }
    }
  }

  /// One compiler run makes all classes of a directory, so one of each is enough.
  private static void checkClasses(String entry, Path root) throws IOException {
    var directories = new HashSet<Path>();
    try (var files = Files.walk(root)) {
      for (var file : files.filter(ClassPathTest::isLoadedByJava17).toList()) {
        if (directories.add(file.getParent())) {
          try (var in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(6);
            assertThat(in.readUnsignedShort())
                .as("class version of %s in %s", file, entry)
                .isLessThanOrEqualTo(JAVA_17);
          }
        }
      }
    }
  }

  private static boolean isLoadedByJava17(Path file) {
    var name = file.toString();
    return name.endsWith(".class")
        && !name.contains("META-INF")
        && !name.endsWith("module-info.class");
  }
}
