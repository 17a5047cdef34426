package dev.cairn.base.env;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Files and directories that only their owner can use, whatever the umask. On a file system
/// without POSIX permissions, they get its defaults.
public final class PrivateFiles {
  private static final String FILE_MODE = "rw-------";
  private static final String DIRECTORY_MODE = "rwx------";

  private PrivateFiles() {}

  /// Opens a file. If that creates it, it is private.
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), attributes(file, FILE_MODE));
  }

  /// Creates the directory and its parents where they are missing. The new ones are private.
  public static Path createDirectories(Path directory) throws IOException {
    return Files.createDirectories(directory, attributes(directory, DIRECTORY_MODE));
  }

  /// Makes sure that a private file exists, for a library or a child process to write to.
  public static Path prepare(Path file) throws IOException {
    var parent = file.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
    restrict(file);
    return file;
  }

  /// Removes the permissions of the group and of others from a regular file or a directory. It
  /// leaves a path as it is that is missing, or whose mode this user cannot change.
  public static void restrict(Path path) throws IOException {
    if (!hasModes(path)) {
      return;
    }
    try {
      var current = Files.readAttributes(path, PosixFileAttributes.class);
      var permissions = current.permissions();
      if (!current.isOther()
          && permissions.retainAll(PosixFilePermissions.fromString(DIRECTORY_MODE))) {
        Files.setPosixFilePermissions(path, permissions);
      }
    } catch (FileSystemException notOurs) {
      // The root of a volume and its lost+found usually belong to root.
    }
  }

  private static FileAttribute<?>[] attributes(Path path, String mode) {
    return hasModes(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
