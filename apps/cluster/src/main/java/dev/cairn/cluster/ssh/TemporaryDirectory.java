package dev.cairn.cluster.ssh;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A private local directory that is deleted on close.
record TemporaryDirectory(Path path) implements AutoCloseable {
  static TemporaryDirectory create(Path parent) throws IOException {
    var path = Files.createTempDirectory(parent, "cairn-");
    // After Ctrl-C, this removes it if it is empty.
    path.toFile().deleteOnExit();
    return new TemporaryDirectory(path.toAbsolutePath());
  }

  static Path defaultParent() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  @Override
  public void close() {
    try {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException _) {
      // It holds nothing that the command or the cluster needs.
    }
  }
}
