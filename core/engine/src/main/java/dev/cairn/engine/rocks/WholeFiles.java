package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Reads and writes small files in one piece.
public final class WholeFiles {
  private WholeFiles() {}

  /// Replaces the content and syncs it. Not atomic.
  public static void write(Disk disk, Path path, byte[] content) throws IOException {
    try (var out = disk.openForWrite(path)) {
      out.truncate(0);
      out.write(ByteBuffer.wrap(content), 0);
      out.sync();
    }
  }

  public static byte[] read(Disk disk, Path path) throws IOException {
    try (var file = disk.openForRead(path)) {
      var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
      return content.array();
    }
  }
}
