package dev.cairn.backup.storage;

import static dev.cairn.backup.storage.DiskFileStream.TRANSFER_BYTES;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.RandomSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// External storage in a directory, which several processes may share.
///
/// The first write creates the directory. If it disappears after this object has seen it, as an
/// unmounted file system does, calls fail until it is back.
///
/// Writing or deleting an object that is a symbolic link affects only the link. [Disk] cannot
/// detect links, so reads follow them, and links to directories are always followed.
final class DirectoryStorage implements StreamingStorage {

  /// Ends a listing that runs into a cycle of symbolic links.
  private static final int DEPTH_MAX = 16;

  private static final Pattern TEMPORARY = Pattern.compile("~\\p{XDigit}{16}\\.tmp");

  private final Path root;
  private final Disk disk;
  private final RandomSource random;
  private volatile boolean rootSeen;

  DirectoryStorage(Path root, Disk disk, RandomSource random) {
    this.root = root;
    this.disk = disk;
    this.random = random;
  }

  /// Fills a new file.
  private interface Content {
    void writeTo(Disk.File file) throws IOException;
  }

  @Override
  public void write(String name, byte[] data) {
    ObjectRules.checkName(name);
    ObjectRules.checkSize(name, data.length, location());
    replace(
        name,
        file -> {
          for (int at = 0; at < data.length; at += TRANSFER_BYTES) {
            file.write(ByteBuffer.wrap(data, at, Math.min(TRANSFER_BYTES, data.length - at)), at);
          }
        });
  }

  @Override
  public void writeStream(String name, InputStream content) {
    ObjectRules.checkName(name);
    replace(
        name,
        file -> {
          byte[] buffer = new byte[TRANSFER_BYTES];
          long position = 0;
          for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
            file.write(ByteBuffer.wrap(buffer, 0, read), position);
            position += read;
          }
        });
  }

  private void replace(String name, Content content) {
    checkRoot();
    Path target = root.resolve(name);
    Path directory = Objects.requireNonNull(target.getParent());
    // This is not a valid object name, so it is never listed or read.
    Path temporary = directory.resolve("~%016x.tmp".formatted(random.nextLong()));
    try {
      disk.createDirectories(directory);
      rootSeen = true;
      try (var file = disk.openForWrite(temporary)) {
        content.writeTo(file);
        file.sync();
      }
      disk.rename(temporary, target);
      disk.syncDirectory(directory);
    } catch (IOException e) {
      discard(temporary, e);
      throw failure("write " + name + " to", e);
    } catch (RuntimeException e) {
      discard(temporary, e);
      throw e;
    }
  }

  private void discard(Path temporary, Exception failure) {
    try {
      disk.delete(temporary);
    } catch (IOException cleanup) {
      failure.addSuppressed(cleanup);
    }
  }

  @Override
  public @Nullable InputStream openStream(String name) {
    ObjectRules.checkName(name);
    checkRoot();
    try {
      return new DiskFileStream(disk, root.resolve(name));
    } catch (NoSuchFileException _) {
      return null;
    } catch (IOException e) {
      throw failure("read " + name + " from", e);
    }
  }

  @Override
  public byte @Nullable [] read(String name) {
    ObjectRules.checkName(name);
    checkRoot();
    try (var file = disk.openForRead(root.resolve(name))) {
      long size = file.size();
      ObjectRules.checkSize(name, size, location());
      byte[] data = new byte[(int) size];
      for (int at = 0; at < data.length; at += TRANSFER_BYTES) {
        int length = Math.min(TRANSFER_BYTES, data.length - at);
        if (file.read(ByteBuffer.wrap(data, at, length), at) != length) {
          throw new IOException("the file was truncated during the read");
        }
      }
      return data;
    } catch (NoSuchFileException _) {
      return null;
    } catch (IOException e) {
      throw failure("read " + name + " from", e);
    }
  }

  @Override
  public List<String> list(String directory) {
    var names = new ArrayList<String>();
    forEachName(directory, names::add);
    return names.stream().sorted().toList();
  }

  /// Holds the entries of one directory at each level.
  @Override
  public void forEachName(String directory, Consumer<String> action) {
    ObjectRules.checkDirectory(directory);
    checkRoot();
    try {
      collect(directory, disk.list(root.resolve(directory)), 0, action);
    } catch (IOException e) {
      throw failure("list", e);
    }
  }

  private void collect(String directory, List<String> entries, int depth, Consumer<String> action)
      throws IOException {
    if (depth > DEPTH_MAX) {
      throw new IOException(directory + " is nested too deeply; check for symbolic links");
    }
    for (var entry : entries) {
      var name = directory + entry;
      if (ObjectRules.isName(name)) {
        try {
          collect(name + "/", disk.list(root.resolve(name)), depth + 1, action);
        } catch (NotDirectoryException _) {
          action.accept(name);
        } catch (NoSuchFileException _) {
          // Deleted since its directory was listed.
        }
      }
    }
  }

  @Override
  public void delete(String name) {
    ObjectRules.checkName(name);
    checkRoot();
    Path target = root.resolve(name);
    try {
      if (disk.exists(target)) {
        disk.delete(target);
        disk.syncDirectory(Objects.requireNonNull(target.getParent()));
      }
    } catch (NoSuchFileException _) {
      // Another process has pruned the directory, which the deletion left empty.
    } catch (IOException e) {
      throw failure("delete " + name + " from", e);
    }
  }

  @Override
  public void prune(String directory) {
    ObjectRules.checkDirectory(directory);
    checkRoot();
    try {
      var path = root.resolve(directory);
      pruneBelow(path, 0);
      while (!path.equals(root) && deleteIfEmpty(path)) {
        path = Objects.requireNonNull(path.getParent());
      }
    } catch (IOException e) {
      throw failure("remove " + directory + " from", e);
    }
  }

  private void pruneBelow(Path directory, int depth) throws IOException {
    for (var entry : disk.list(directory)) {
      var path = directory.resolve(entry);
      if (TEMPORARY.matcher(entry).matches()) {
        disk.delete(path);
      } else if (depth < DEPTH_MAX) {
        try {
          pruneBelow(path, depth + 1);
          var _ = deleteIfEmpty(path);
        } catch (NotDirectoryException _) {
          // An object stays.
        }
      }
    }
  }

  private boolean deleteIfEmpty(Path directory) throws IOException {
    try {
      if (!disk.list(directory).isEmpty()) {
        return false;
      }
      disk.delete(directory);
      return true;
    } catch (DirectoryNotEmptyException _) {
      // Another process has just written to it.
      return false;
    }
  }

  private void checkRoot() {
    boolean seen = rootSeen;
    if (disk.exists(root)) {
      rootSeen = true;
    } else if (seen) {
      throw new StorageException("the backup directory " + root + " no longer exists");
    }
  }

  private StorageException failure(String action, IOException cause) {
    return new StorageException(
        "cannot " + action + " " + root + ": " + FileErrors.reason(cause), cause);
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public void close() {}
}
