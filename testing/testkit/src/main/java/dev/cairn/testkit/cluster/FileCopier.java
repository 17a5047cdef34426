package dev.cairn.testkit.cluster;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Copies small files. For tests only.
final class FileCopier {
  private FileCopier() {}

  static void copyFile(Disk disk, Path from, Path to) throws IOException {
    try (var source = disk.openForRead(from);
        var target = disk.openForWrite(to)) {
      var content = ByteBuffer.allocate(Math.toIntExact(source.size()));
      source.read(content, 0);
      target.write(content.flip(), 0);
    }
  }

  /// Copies one state of a directory that has no subdirectories. Starts again if a file appears,
  /// grows or is deleted meanwhile, as in a background flush or compaction.
  static void copyDirectory(Disk disk, Path from, Path to) throws IOException {
    while (!tryCopyDirectory(disk, from, to)) {
      disk.deleteRecursively(to);
    }
  }

  private static boolean tryCopyDirectory(Disk disk, Path from, Path to) throws IOException {
    disk.createDirectories(to);
    try {
      var before = sizes(disk, from);
      for (String name : before.keySet()) {
        copyFile(disk, from.resolve(name), to.resolve(name));
      }
      return sizes(disk, from).equals(before);
    } catch (NoSuchFileException deleted) {
      if (!disk.exists(from)) {
        throw deleted;
      }
      return false;
    }
  }

  private static Map<String, Long> sizes(Disk disk, Path directory) throws IOException {
    var sizes = new TreeMap<String, Long>();
    for (String name : disk.list(directory)) {
      try (var file = disk.openForRead(directory.resolve(name))) {
        sizes.put(name, file.size());
      }
    }
    return sizes;
  }
}
