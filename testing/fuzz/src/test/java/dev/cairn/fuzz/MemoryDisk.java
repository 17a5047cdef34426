package dev.cairn.fuzz;

import dev.cairn.base.env.Disk;
import dev.cairn.mvcc.record.Lock;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The files of one directory, in memory. Not thread-safe.
public final class MemoryDisk implements Disk {
  private final Map<Path, MemoryFile> files = new TreeMap<>();

  /// Creates or replaces a file.
  public void put(Path path, byte[] content) {
    var file = new MemoryFile();
    file.content = content;
    files.put(path, file);
  }

  /// The content of a file that exists.
  public byte[] get(Path path) {
    return files.get(path).content;
  }

  @Override
  public File openForRead(Path path) throws IOException {
    if (!exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    return files.get(path);
  }

  @Override
  public File openForWrite(Path path) {
    return files.computeIfAbsent(path, _ -> new MemoryFile());
  }

  @Override
  public void createDirectories(Path directory) {}

  @Override
  public List<String> list(Path directory) {
    return files.keySet().stream().map(path -> path.getFileName().toString()).toList();
  }

  @Override
  public boolean exists(Path path) {
    return files.containsKey(path);
  }

  @Override
  public void delete(Path path) {
    files.remove(path);
  }

  @Override
  public void deleteRecursively(Path path) {
    files.keySet().removeIf(file -> file.startsWith(path));
  }

  @Override
  public void rename(Path from, Path to) {
    files.put(to, files.remove(from));
  }

  @Override
  public void syncDirectory(Path directory) {}

  @Override
  public long usableBytes(Path path) {
    return Long.MAX_VALUE;
  }

  @Override
  public long totalBytes(Path path) {
    return Long.MAX_VALUE;
  }

  @Override
  public Lock lock(Path directory) {
    return () -> {};
  }

  private static final class MemoryFile implements File {
    private byte[] content = {};

    @Override
    public int read(ByteBuffer buffer, long position) {
      int from = (int) Math.min(position, content.length);
      int length = Math.min(buffer.remaining(), content.length - from);
      buffer.put(content, from, length);
      return length;
    }

    @Override
    public void write(ByteBuffer buffer, long position) {
      truncate(Math.max(content.length, position + buffer.remaining()));
      buffer.get(content, (int) position, buffer.remaining());
    }

    @Override
    public void sync() {}

    @Override
    public long size() {
      return content.length;
    }

    @Override
    public void truncate(long size) {
      content = Arrays.copyOf(content, Math.toIntExact(size));
    }

    @Override
    public void close() {}
  }
}
