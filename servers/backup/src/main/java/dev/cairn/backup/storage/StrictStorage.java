package dev.cairn.backup.storage;

import dev.cairn.base.error.CairnException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Separates a storage that fails from data that is damaged, for a caller that acts on damage.
///
/// Readers of the backup formats report every [StorageException] as a problem of the data. This
/// wrapper throws a plain [CairnException] instead, unless the object was read and is unusable.
public record StrictStorage(ExternalStorage storage) implements ExternalStorage {
  @Override
  public void write(String name, byte[] data) {
    storage.write(name, data);
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    storage.writeChecked(name, data, check);
  }

  @Override
  public byte @Nullable [] read(String name) {
    try {
      return storage.read(name);
    } catch (UnusableDataException e) {
      throw e;
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  @Override
  public List<String> list(String directory) {
    try {
      return storage.list(directory);
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    try {
      storage.forEachName(directory, action);
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  private static CairnException unavailable(StorageException cause) {
    return new CairnException(cause.code(), String.valueOf(cause.getMessage()), cause);
  }

  @Override
  public void delete(String name) {
    storage.delete(name);
  }

  @Override
  public void prune(String directory) {
    storage.prune(directory);
  }

  @Override
  public String location() {
    return storage.location();
  }

  @Override
  public void close() {
    storage.close();
  }
}
