package dev.cairn.backup.history;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A number in a store's data directory that only a return to an earlier copy lowers.
///
/// It is the name of an empty directory, which cannot be torn and has nothing to encrypt. Not
/// thread-safe.
public record DiskCounter(Disk disk, Path directory) {
  private static final Logger log = LoggerFactory.getLogger(DiskCounter.class);

  /// The number, which is 0 at first.
  long read() {
    try {
      return names().stream().mapToLong(Long::parseLong).max().orElse(0);
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot list " + directory + ": " + e.getMessage(), e);
    }
  }

  /// Returns whether `value` is durable. A store with a full disk must still be backed up.
  boolean raiseTo(long value) {
    try {
      disk.createDirectories(directory.resolve(Long.toString(value)));
      disk.syncDirectory(directory);
      for (var name : names()) {
        if (Long.parseLong(name) < value) {
          disk.delete(directory.resolve(name));
        }
      }
      return true;
    } catch (IOException e) {
      log.atDebug().setCause(e).log("cannot raise the counter of backup claims");
      return false;
    }
  }

  private List<String> names() throws IOException {
    return disk.list(directory).stream().filter(name -> name.matches("\\d{1,18}")).toList();
  }
}
