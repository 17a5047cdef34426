package dev.cairn.backup.cluster;

import dev.cairn.backup.storage.ExternalStorage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs `beforeCall` before each call of a storage and for each name of a listing, and then
/// `beforeChange` if the call changes the storage.
record ObservedStorage(ExternalStorage storage, Runnable beforeCall, Runnable beforeChange)
    implements ExternalStorage {
  @Override
  public void write(String name, byte[] data) {
    beginChange();
    storage.write(name, data);
  }

  @Override
  public void writeChecked(String name, byte[] data, Runnable check) {
    beginChange();
    storage.writeChecked(name, data, check);
  }

  @Override
  public byte @Nullable [] read(String name) {
    beforeCall.run();
    return storage.read(name);
  }

  @Override
  public List<String> list(String directory) {
    beforeCall.run();
    return storage.list(directory);
  }

  @Override
  public void forEachName(String directory, Consumer<String> action) {
    beforeCall.run();
    storage.forEachName(
        directory,
        name -> {
          beforeCall.run();
          action.accept(name);
        });
  }

  @Override
  public void delete(String name) {
    beginChange();
    storage.delete(name);
  }

  @Override
  public void prune(String directory) {
    beginChange();
    storage.prune(directory);
  }

  private void beginChange() {
    beforeCall.run();
    beforeChange.run();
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
