package dev.cairn.backup.full;

import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The local directory in which a store builds BR's files before it uploads them. Thread-safe.
public final class SstScratch {
  private final Env env;
  private final Path directory;
  private final LongSupplier rangeBytes;
  private final AtomicLong lastMillis = new AtomicLong();

  /// Deletes what an earlier process has left in `directory`.
  ///
  /// @param rangeBytes supplies the size of the keys and values at which a range's files end
  public SstScratch(Env env, Path directory, LongSupplier rangeBytes) {
    this.env = env;
    this.directory = directory;
    this.rangeBytes = rangeBytes;
    try {
      env.disk().deleteRecursively(directory);
    } catch (IOException e) {
      throw new StorageException("cannot clear " + directory + ": " + e, e);
    }
  }

  Disk disk() {
    return env.disk();
  }

  long rangeBytes() {
    return rangeBytes.getAsLong();
  }

  /// The time for a file's name. It never repeats, so two attempts at a range never share a name.
  long uniqueMillis() {
    long now = env.clock().wallMillis();
    return lastMillis.updateAndGet(last -> Math.max(last + 1, now));
  }

  /// The local path for the file that has `name` in the storage.
  Path pathOf(String name) {
    try {
      env.disk().createDirectories(directory);
    } catch (IOException e) {
      throw new StorageException("cannot create " + directory + ": " + e, e);
    }
    return directory.resolve(name.replace('/', '_'));
  }

  void delete(Path file) {
    try {
      env.disk().delete(file);
    } catch (IOException e) {
      throw new StorageException("cannot delete " + file + ": " + e, e);
    }
  }
}
