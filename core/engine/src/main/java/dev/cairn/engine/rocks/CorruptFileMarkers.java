package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Remembers corrupt files across restarts, as empty files in the subdirectory `corrupt` of an
/// engine: `NAME` while the engine may still have the file, and `NAME.removed` afterwards.
final class CorruptFileMarkers {
  private static final String REMOVED = ".removed";

  private final Disk disk;
  private final Path directory;

  CorruptFileMarkers(Disk disk, Path engineDirectory) {
    this.disk = disk;
    this.directory = engineDirectory.resolve("corrupt");
  }

  /// The names of the files that are marked and not removed.
  List<String> marked() {
    return Stream.concat(list(".sst").stream(), list(BlobFile.SUFFIX).stream()).toList();
  }

  /// The number of removed files whose marker no operator has deleted yet.
  int removedCount() {
    return list(REMOVED).size();
  }

  private List<String> list(String suffix) {
    try {
      return disk.list(directory).stream().filter(name -> name.endsWith(suffix)).toList();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void mark(String name) {
    try {
      disk.createDirectories(directory);
      disk.openForWrite(directory.resolve(name)).close();
      disk.syncDirectory(directory);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void markRemoved(String name) {
    mark(name + REMOVED);
    unmark(name);
  }

  void unmark(String name) {
    try {
      disk.delete(directory.resolve(name));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private CairnException failure(IOException cause) {
    return new CairnException(
        ErrorCode.DISK_FAILED, "cannot access " + directory + ": " + cause.getMessage(), cause);
  }
}
