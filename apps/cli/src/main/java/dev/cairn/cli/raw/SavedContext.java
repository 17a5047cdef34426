package dev.cairn.cli.raw;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/// The file in which `cairn context` keeps connection flags.
final class SavedContext {
  private SavedContext() {}

  static Path file() {
    var named = System.getenv("CAIRN_CONTEXT");
    return named == null || named.isEmpty()
        ? Path.of(System.getProperty("user.home", ""), ".config", "cairn", "context")
        : Path.of(named);
  }

  /// The values by the name of their flag.
  static Properties read() {
    var values = new Properties();
    if (Files.exists(file())) {
      try (var in = Files.newBufferedReader(file())) {
        values.load(in);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + file(), e);
      }
    }
    return values;
  }

  static void write(Properties values) throws IOException {
    Files.createDirectories(file().toAbsolutePath().resolveSibling(""));
    try (var out = Files.newBufferedWriter(file())) {
      values.store(out, null);
    }
  }
}
