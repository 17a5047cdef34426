package dev.cairn.tools.io;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Consumer;

/// Creates and removes temporary data directories.
public final class TempDirectory {
  private TempDirectory() {}

  /// Creates a directory whose name starts with `prefix`.
  public static Path create(String prefix) {
    try {
      return Files.createTempDirectory(prefix);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "cannot create a temporary directory; use --data-dir", failed);
    }
  }

  /// Removes `dir` recursively, and reports a failure to `warn`.
  public static void remove(Path dir, Consumer<String> warn) {
    try (var files = Files.walk(dir)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException failed) {
      warn.accept("cairn: " + dir + " could not be removed: " + failed + " (remove it by hand)");
    }
  }
}
