package dev.cairn.backup.br;

import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StreamingStorage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// BR's `noop://`, which discards what is written. It serves to measure a backup without storage.
final class NoopStorage implements StreamingStorage {
  @Override
  public @Nullable InputStream openStream(String name) {
    return null;
  }

  @Override
  public void writeStream(String name, InputStream content) {
    try {
      content.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new StorageException("cannot write " + name + " to noop://: " + e.getMessage(), e);
    }
  }

  @Override
  public void write(String name, byte[] data) {}

  @Override
  public byte @Nullable [] read(String name) {
    return null;
  }

  @Override
  public List<String> list(String directory) {
    return List.of();
  }

  @Override
  public void delete(String name) {}

  @Override
  public String location() {
    return "noop://";
  }

  @Override
  public void close() {}
}
