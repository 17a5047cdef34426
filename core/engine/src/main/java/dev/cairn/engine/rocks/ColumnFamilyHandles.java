package dev.cairn.engine.rocks;

import dev.cairn.engine.ColumnFamily;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;

/// The RocksDB handles of the column families. Close them before the database.
final class ColumnFamilyHandles implements AutoCloseable {
  private final Map<ColumnFamily, ColumnFamilyHandle> handles = new EnumMap<>(ColumnFamily.class);
  private final List<ColumnFamilyHandle> all;
  private final Set<ColumnFamily> notCompactable = ConcurrentHashMap.newKeySet();

  /// Takes the handles in the order of [ColumnFamily].
  ColumnFamilyHandles(List<ColumnFamilyHandle> inOrder) {
    all = List.copyOf(inOrder);
    ColumnFamily[] names = ColumnFamily.values();
    for (int i = 0; i < names.length; i++) {
      handles.put(names[i], all.get(i));
    }
  }

  ColumnFamilyHandle of(ColumnFamily family) {
    return Objects.requireNonNull(handles.get(family));
  }

  /// False while the column family has a corrupt file, which no compaction may read.
  boolean isCompactable(ColumnFamily family) {
    return !notCompactable.contains(family);
  }

  void setCompactable(ColumnFamily family, boolean compactable) {
    if (compactable) {
      notCompactable.remove(family);
    } else {
      notCompactable.add(family);
    }
  }

  List<ColumnFamilyHandle> all() {
    return all;
  }

  @Override
  public void close() {
    all.forEach(ColumnFamilyHandle::close);
  }
}
