package dev.cairn.sim.node;

import dev.cairn.backup.storage.ExternalStorage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes every call to another storage, which it does not close.
abstract class ForwardingStorage implements ExternalStorage {
  private final ExternalStorage target;

  ForwardingStorage(ExternalStorage target) {
    this.target = target;
  }

  final ExternalStorage target() {
    return target;
  }

  @Override
  public void write(String name, byte[] data) {
    target.write(name, data);
  }

  @Override
  public byte @Nullable [] read(String name) {
    return target.read(name);
  }

  @Override
  public List<String> list(String directory) {
    return target.list(directory);
  }

  @Override
  public void delete(String name) {
    target.delete(name);
  }

  @Override
  public String location() {
    return target.location();
  }

  @Override
  public void close() {}
}
