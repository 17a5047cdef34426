package dev.cairn.backup.log;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/// Deletes the data files of a flush or scan that fails before any manifest lists them. Each retry
/// writes new ones, which would otherwise take all the room that a cleanup makes in a full storage.
final class UnlistedFiles extends ForwardingStorage {
  private final Queue<String> written = new ConcurrentLinkedQueue<>();

  private UnlistedFiles(ExternalStorage storage) {
    super(storage);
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
    super.write(name, data);
    written.add(name);
  }
}
