package dev.cairn.backup.storage;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A set of named objects that are written and read whole.
///
/// A name is a relative path of non-empty segments of `[A-Za-z0-9._-]`, separated by `/`; `.` and
/// `..` are not segments. Any other name, or one of more than 255 characters, is rejected. All
/// methods block, are thread-safe, and throw [StorageException] on failure.
public interface ExternalStorage extends AutoCloseable {
  /// The size limit of an object. Larger ones are rejected, on reads before memory is allocated.
  int OBJECT_BYTES_MAX = 256 << 20;

  /// Creates or replaces an object atomically. It is durable when this returns.
  void write(String name, byte[] data);

  /// Writes an object unless `check` throws. Where S3 supports conditional writes, the object
  /// cannot change between the two: `check` then runs again. It may find `data` itself, after a
  /// lost response.
  default void writeChecked(String name, byte[] data, Runnable check) {
    check.run();
    write(name, data);
  }

  /// Returns an object, or null if there is none.
  byte @Nullable [] read(String name);

  /// The sorted names of all objects below `directory`, which is empty or ends with `/`.
  List<String> list(String directory);

  /// Passes the names of [#list] to `action`, in any order, without holding them all. The action
  /// may delete the objects that it has seen. A wrapper must forward this call.
  default void forEachName(String directory, Consumer<String> action) {
    list(directory).forEach(action);
  }

  /// Deletes an object if it exists.
  void delete(String name);

  /// Removes what is not an object in and above `directory`, which is no longer written: empty
  /// directories, and the temporary files of writes that crashed.
  default void prune(String directory) {}

  /// The location, without secrets, for messages.
  String location();

  @Override
  void close();
}
