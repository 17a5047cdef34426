package dev.cairn.cluster.ssh;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A private local directory that is deleted on close, or when the command is interrupted.
final class TemporaryDirectory implements AutoCloseable {
  private final Path path;
  private final Thread atExit;

  TemporaryDirectory(Path parent) throws IOException {
    var created = Files.createTempDirectory(parent, "cairn-").toAbsolutePath();
    this.path = created;
    this.atExit = Thread.ofPlatform().name("cluster-cleanup").unstarted(() -> delete(created));
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  static Path defaultParent() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  Path path() {
    return path;
  }

  private static void delete(Path directory) {
    try {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException _) {
      // It holds nothing that the command or the cluster needs.
    }
  }

  @Override
  public void close() {
    delete(path);
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException _) {
      // The process is exiting.
    }
  }
}
