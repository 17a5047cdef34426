package dev.cairn.base.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Files on the heap, for data that must not outlive the process. A directory exists while it has
/// files, and locks exclude nobody. Thread-safe.
public final class MemoryDisk implements Disk {
  /// Large enough that no store takes the disk for full.
  private static final long CAPACITY_BYTES = 1L << 40;

  private final Map<Path, MemoryFile> files = new ConcurrentHashMap<>();

  /// The size of all files.
  public long usedBytes() {
    return files.values().stream().mapToLong(MemoryFile::size).sum();
  }

  @Override
  public Disk.File openForRead(Path path) throws IOException {
    return existing(path);
  }

  private MemoryFile existing(Path path) throws IOException {
    var file = files.get(path);
    if (file == null) {
      throw new NoSuchFileException(path.toString());
    }
    return file;
  }

  @Override
  public Disk.File openForWrite(Path path) {
    return files.computeIfAbsent(path, unused -> new MemoryFile());
  }

  @Override
  public void createDirectories(Path directory) {}

  @Override
  public List<String> list(Path directory) {
    return files.keySet().stream()
        .filter(path -> path.startsWith(directory))
        .map(path -> directory.relativize(path).getName(0).toString())
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public boolean exists(Path path) {
    return files.keySet().stream().anyMatch(file -> file.startsWith(path));
  }

  @Override
  public void delete(Path path) {
    files.remove(path);
  }

  @Override
  public void deleteRecursively(Path path) {
    files.keySet().removeIf(file -> file.startsWith(path));
  }

  /// Renames only files.
  @Override
  public void rename(Path from, Path to) throws IOException {
    files.put(to, existing(from));
    files.remove(from);
  }

  @Override
  public void syncDirectory(Path directory) {}

  @Override
  public long usableBytes(Path path) {
    return CAPACITY_BYTES;
  }

  @Override
  public long totalBytes(Path path) {
    return CAPACITY_BYTES;
  }

  @Override
  public Disk.Lock lock(Path directory) {
    return () -> {};
  }

  private static final class MemoryFile implements Disk.File {
    private byte[] content = {};

    @Override
    public synchronized int read(ByteBuffer buffer, long position) {
      int from = (int) Math.min(position, content.length);
      int length = Math.min(buffer.remaining(), content.length - from);
      buffer.put(content, from, length);
      return length;
    }

    @Override
    public synchronized void write(ByteBuffer buffer, long position) {
      if (position + buffer.remaining() > content.length) {
        truncate(position + buffer.remaining());
      }
      buffer.get(content, (int) position, buffer.remaining());
    }

    @Override
    public void sync() {}

    @Override
    public synchronized long size() {
      return content.length;
    }

    @Override
    public synchronized void truncate(long size) {
      content = Arrays.copyOf(content, Math.toIntExact(size));
    }

    @Override
    public void close() {}
  }
}
