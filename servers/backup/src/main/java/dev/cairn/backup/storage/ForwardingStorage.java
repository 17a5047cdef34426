package dev.cairn.backup.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the basic calls to another storage, which it neither prunes nor closes. Checked writes
/// and [#forEachName] go through [#write] and [#list].
public abstract class ForwardingStorage implements ExternalStorage {
  private final ExternalStorage target;

  protected ForwardingStorage(ExternalStorage target) {
    this.target = target;
  }

  protected final ExternalStorage target() {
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
