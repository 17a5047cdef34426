package dev.cairn.base.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// The file system interface. Thread-safe. After an [IOException], the operation may have happened
/// in full, in part or not at all.
///
/// What survives a crash: the content of a file up to its last [File#sync], and names (created,
/// renamed, deleted) up to the last [#syncDirectory] of their directory. Anything newer may be
/// there, missing, or torn.
///
/// After a failed [File#sync], what was written since the last successful one may stay readable,
/// also for the next process, although no later sync makes it durable. Write it again or discard
/// it.
public interface Disk {
  /// Opens a file that must exist, for reading only.
  File openForRead(Path path) throws IOException;

  /// Opens a file for reading and writing, creating it (empty) if it does not exist.
  File openForWrite(Path path) throws IOException;

  /// Creates the directory and its parents where they are missing, and makes their names durable.
  void createDirectories(Path directory) throws IOException;

  /// Makes an existing file or directory private to its owner, as new ones are, if this user may.
  default void makePrivate(Path path) throws IOException {}

  /// The names (not paths) in a directory, sorted; empty when the directory does not exist.
  List<String> list(Path directory) throws IOException;

  /// Whether a file or directory of that name exists.
  boolean exists(Path path);

  /// Deletes a file or an empty directory if it exists.
  void delete(Path path) throws IOException;

  /// Deletes a directory and its contents, if it exists.
  void deleteRecursively(Path path) throws IOException;

  /// Renames within one file system, replacing `to` if it exists, atomically.
  void rename(Path from, Path to) throws IOException;

  /// Gives the content of a synced file, which must not change any more, a second name. It is a
  /// hard link where possible, and otherwise a synced copy.
  default void link(Path existing, Path link) throws IOException {
    try (var source = openForRead(existing);
        var target = openForWrite(link)) {
      var buffer = ByteBuffer.allocate((int) Math.min(source.size() + 1, 1 << 20));
      for (long position = 0;
          source.read(buffer.clear(), position) > 0;
          position += buffer.limit()) {
        target.write(buffer.flip(), position);
      }
      target.sync();
    }
  }

  /// Makes names in `directory` durable.
  void syncDirectory(Path directory) throws IOException;

  /// Bytes that this process can still write to the file system of `path`.
  long usableBytes(Path path) throws IOException;

  /// The size of the file system of `path`.
  long totalBytes(Path path) throws IOException;

  /// Locks the directory until the result is closed. Throws [dev.cairn.base.error.CairnException]
  /// with code DATA_DIR_IN_USE if any process, including this one, holds the lock.
  Lock lock(Path directory) throws IOException;

  /// Totals of all [File#sync] calls so far; zeros if the implementation does not count them.
  default Syncs syncs() {
    return new Syncs(0, 0);
  }

  /// The number of file syncs and their total duration.
  record Syncs(long count, long nanos) {}

  /// An open file. Only reads may be concurrent.
  interface File extends AutoCloseable {
    /// Reads at `position` until `buffer` is full or the file ends; returns the number of bytes
    /// read.
    int read(ByteBuffer buffer, long position) throws IOException;

    /// Writes all of `buffer` at `position`.
    void write(ByteBuffer buffer, long position) throws IOException;

    /// Makes content and size durable (fdatasync).
    void sync() throws IOException;

    /// Size in bytes.
    long size() throws IOException;

    /// Truncates the file to `size` bytes.
    void truncate(long size) throws IOException;

    @Override
    void close() throws IOException;
  }

  /// An exclusive lock on a directory.
  interface Lock extends AutoCloseable {
    @Override
    void close() throws IOException;
  }
}
