package dev.cairn.engine.cipher;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The data keys of one server. The last one is current: new files use it. Thread-safe.
public final class DataKeyRing {
  private final Map<Long, DataKey> byId = new ConcurrentHashMap<>();
  private final List<DataKey> keys = new CopyOnWriteArrayList<>();

  /// @param initial at least one key, oldest first
  public DataKeyRing(List<DataKey> initial) {
    initial.forEach(key -> byId.put(key.id(), key));
    keys.addAll(initial);
  }

  /// One key that is never saved, for files that need not outlive this process.
  public static DataKeyRing temporary() {
    return new DataKeyRing(List.of(DataKey.generate(EncryptionMethod.AES256_CTR, 0)));
  }

  /// Makes `key` current. It must be durable already.
  public void add(DataKey key) {
    byId.put(key.id(), key);
    keys.add(key);
  }

  public DataKey current() {
    return keys.getLast();
  }

  public @Nullable DataKey find(long id) {
    return byId.get(id);
  }

  /// Oldest first.
  public List<DataKey> all() {
    return List.copyOf(keys);
  }
}
