package dev.cairn.base.env;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Creates directories so that they survive power loss: from the top down, each synced in its
/// parent before the next is created.
final class DurableDirectories {
  private DurableDirectories() {}

  /// Makes the names in a directory durable.
  interface DirectorySync {
    void sync(Path directory) throws IOException;
  }

  static void create(Path directory, DirectorySync sync) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent == null) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      create(parent, sync);
      // Unlike createDirectory, this tolerates another process that creates it at the same time.
      PrivateFiles.createDirectories(directory);
    } else if (!mayBeUnsynced(directory, parent)) {
      return;
    }
    // A directory can be synced only with read permission.
    if (Files.isReadable(parent)) {
      sync.sync(parent);
    }
  }

  /// An attempt that ended before its sync leaves an empty directory in a writable parent.
  private static boolean mayBeUnsynced(Path directory, Path parent) throws IOException {
    if (!Files.isWritable(parent) || !Files.isReadable(directory)) {
      return false;
    }
    try (var entries = Files.list(directory)) {
      return entries.findAny().isEmpty();
    }
  }
}
