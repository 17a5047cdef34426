package dev.cairn.backup.restore;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Storage in memory that records reads and can fail after a number of changes.
final class TracingStorage implements ExternalStorage {
  final List<String> reads = Collections.synchronizedList(new ArrayList<>());
  final Set<String> hiddenFromListings = new HashSet<>();
  private final MemoryStorage objects = new MemoryStorage();
  private int changesLeft = Integer.MAX_VALUE;

  volatile Consumer<String> onRead = _ -> {};

  /// Writes fail while the storage has this many objects.
  int objectsMax = Integer.MAX_VALUE;

  void failAfter(int changes) {
    changesLeft = changes;
  }

  private void change() {
    if (changesLeft == 0) {
      throw new StorageException("injected failure");
    }
    changesLeft--;
  }

  @Override
  public void write(String name, byte[] data) {
    change();
    if (objectsMax < Integer.MAX_VALUE && objects.list("").size() >= objectsMax) {
      throw new StorageException("no space left");
    }
    objects.write(name, data);
  }

  @Override
  public byte @Nullable [] read(String name) {
    reads.add(name);
    onRead.accept(name);
    return objects.read(name);
  }

  @Override
  public List<String> list(String directory) {
    return objects.list(directory).stream()
        .filter(name -> !hiddenFromListings.contains(name))
        .toList();
  }

  @Override
  public void delete(String name) {
    change();
    objects.delete(name);
  }

  @Override
  public String location() {
    return objects.location();
  }

  @Override
  public void close() {}
}
