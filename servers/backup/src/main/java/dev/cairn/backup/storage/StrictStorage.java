package dev.cairn.backup.storage;

import dev.cairn.base.error.CairnException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Separates a storage that fails from data that is damaged, for a caller that acts on damage.
///
/// Readers of the backup formats report every [StorageException] as a problem of the data. This
/// wrapper throws a plain [CairnException] instead, unless the object was read and is unusable.
public final class StrictStorage extends ForwardingStorage {
  public StrictStorage(ExternalStorage storage) {
    super(storage);
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    target().writeChecked(name, data, check);
  }

  @Override
  public byte @Nullable [] read(String name) {
    try {
      return target().read(name);
    } catch (UnusableDataException e) {
      throw e;
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  @Override
  public List<String> list(String directory) {
    try {
      return target().list(directory);
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    try {
      target().forEachName(directory, action);
    } catch (StorageException e) {
      throw unavailable(e);
    }
  }

  private static CairnException unavailable(StorageException cause) {
    return new CairnException(cause.code(), String.valueOf(cause.getMessage()), cause);
  }

  @Override
  public void prune(String directory) {
    target().prune(directory);
  }

  @Override
  public void close() {
    target().close();
  }
}
