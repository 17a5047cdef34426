package dev.cairn.backup.storage;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// External storage in memory, for the simulator and tests.
public final class MemoryStorage implements ExternalStorage {
  private final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  @Override
  public void write(String name, byte[] data) {
    ObjectRules.checkName(name);
    ObjectRules.checkSize(name, data.length, location());
    objects.put(name, data.clone());
  }

  @Override
  public byte @Nullable [] read(String name) {
    ObjectRules.checkName(name);
    byte[] data = objects.get(name);
    return data == null ? null : data.clone();
  }

  @Override
  public List<String> list(String directory) {
    ObjectRules.checkDirectory(directory);
    return objects.keySet().stream().filter(name -> name.startsWith(directory)).toList();
  }

  @Override
  public void delete(String name) {
    ObjectRules.checkName(name);
    objects.remove(name);
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public void close() {}
}
