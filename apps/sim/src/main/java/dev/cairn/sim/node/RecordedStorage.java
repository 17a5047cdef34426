package dev.cairn.sim.node;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import dev.cairn.backup.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The contents of external storage and every earlier state of it. Calls take no time and never
/// fail.
final class RecordedStorage extends ForwardingStorage {
  private final List<Consumer<ExternalStorage>> changes = new ArrayList<>();
  private final Consumer<String> onWrite;

  /// @param onWrite receives the name of each object once it is written
  RecordedStorage(Consumer<String> onWrite) {
    super(new MemoryStorage());
    this.onWrite = onWrite;
  }

  @Override
  public void write(String name, byte[] data) {
    byte[] copy = data.clone();
    super.write(name, copy);
    changes.add(storage -> storage.write(name, copy));
    onWrite.accept(name);
  }

  @Override
  public void delete(String name) {
    super.delete(name);
    changes.add(storage -> storage.delete(name));
  }

  int changeCount() {
    return changes.size();
  }

  /// A copy of the contents after the first `count` changes.
  ExternalStorage after(int count) {
    var copy = new MemoryStorage();
    changes.subList(0, count).forEach(change -> change.accept(copy));
    return copy;
  }
}
