package dev.cairn.backup.log;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Deletes the data files of a flush or scan that fails before any manifest lists them. Each retry
/// writes new ones, which would otherwise take all the room that a cleanup makes in a full storage.
final class UnlistedFiles implements ExternalStorage {
  private final ExternalStorage storage;
  private final Queue<String> written = new ConcurrentLinkedQueue<>();

  private UnlistedFiles(ExternalStorage storage) {
    this.storage = storage;
  }

  /// Runs `writer` on a view of `storage`. What cannot be deleted is left to a truncation.
  static <T> T writeAllOrNone(ExternalStorage storage, Function<ExternalStorage, T> writer) {
    var files = new UnlistedFiles(storage);
    try {
      return writer.apply(files);
    } catch (StorageUnavailableException e) {
      throw e;
    } catch (StorageException e) {
      try {
        files.written.forEach(storage::delete);
      } catch (StorageException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
  }

  @Override
  public void write(String name, byte[] data) {
    storage.write(name, data);
    written.add(name);
  }

  @Override
  public byte @Nullable [] read(String name) {
    return storage.read(name);
  }

  @Override
  public List<String> list(String directory) {
    return storage.list(directory);
  }

  @Override
  public void delete(String name) {
    storage.delete(name);
  }

  @Override
  public String location() {
    return storage.location();
  }

  @Override
  public void close() {}
}
