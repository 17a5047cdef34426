package dev.cairn.net.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// Appends to the audit log's file and rotates it to `NAME.1`, `NAME.2` and so on. The file is
/// opened for each append, so another program may also move it. Supports one writer at a time.
///
/// @param rotateAtBytes the size at which the next append starts a new file
record AuditFile(Disk disk, Path path, long rotateAtBytes) {
  static final long ROTATE_AT_BYTES = 32 << 20;
  static final int ROTATED_FILES_MAX = 9;

  /// Appends durably, and creates the file if it is missing.
  void append(String text) throws IOException {
    if (isFull()) {
      rotate();
    }
    boolean isNew = !disk.exists(path);
    try (var file = disk.openForWrite(path)) {
      file.write(UTF_8.encode(text), file.size());
      file.sync();
    }
    var directory = path.toAbsolutePath().getParent();
    if (isNew && directory != null) {
      disk.syncDirectory(directory);
    }
  }

  /// Makes the existing files private to their owner.
  void makePrivate() throws IOException {
    for (int age = 0; age <= ROTATED_FILES_MAX; age++) {
      disk.makePrivate(rotated(age));
    }
  }

  private boolean isFull() throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    try (var file = disk.openForRead(path)) {
      return file.size() >= rotateAtBytes;
    }
  }

  private void rotate() throws IOException {
    for (int age = ROTATED_FILES_MAX - 1; age >= 0; age--) {
      if (disk.exists(rotated(age))) {
        disk.rename(rotated(age), rotated(age + 1));
      }
    }
  }

  private Path rotated(int age) {
    return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
  }
}
