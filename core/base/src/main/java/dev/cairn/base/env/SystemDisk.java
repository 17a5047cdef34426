package dev.cairn.base.env;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// A [Disk] backed by the operating system's file system.
final class SystemDisk implements Disk {
  private final LongAdder syncs = new LongAdder();
  private final LongAdder syncNanos = new LongAdder();

  /// Directories locked by this process. POSIX releases a lock when the process closes any
  /// descriptor of the file, so a second attempt must not even open it.
  private static final Set<Path> LOCKED_DIRECTORIES = ConcurrentHashMap.newKeySet();

  @Override
  public File openForRead(Path path) throws IOException {
    return new ChannelFile(FileChannel.open(path, READ), syncs, syncNanos);
  }

  @Override
  public File openForWrite(Path path) throws IOException {
    return new ChannelFile(PrivateFiles.open(path, CREATE, READ, WRITE), syncs, syncNanos);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    DurableDirectories.create(directory, this::syncDirectory);
  }

  @Override
  public void makePrivate(Path path) throws IOException {
    PrivateFiles.restrict(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (var entries = Files.list(directory)) {
      return entries.map(path -> path.getFileName().toString()).sorted().toList();
    } catch (NoSuchFileException deletedMeanwhile) {
      return List.of();
    }
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  @Override
  public void deleteRecursively(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    List<Path> deepestFirst;
    try (var tree = Files.walk(path)) {
      deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path entry : deepestFirst) {
      Files.deleteIfExists(entry);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    try {
      Files.createLink(link, existing);
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (UnsupportedOperationException | FileSystemException noLinks) {
      Disk.super.link(existing, link);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try (var channel = FileChannel.open(directory, READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    // Unlike Files.getFileStore, this opens no file, so it works when descriptors are exhausted.
    return requireKnownSize(path).getUsableSpace();
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return requireKnownSize(path).getTotalSpace();
  }

  private static java.io.File requireKnownSize(Path path) throws IOException {
    var file = path.toFile();
    if (file.getTotalSpace() == 0) {
      throw new IOException("cannot determine the size of the file system at " + path);
    }
    return file;
  }

  @Override
  public Lock lock(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!LOCKED_DIRECTORIES.add(real)) {
      throw inUse(directory, "locked by this process");
    }
    boolean held = false;
    try {
      var channel = PrivateFiles.open(real.resolve("LOCK.cairn"), CREATE, WRITE);
      try {
        held = channel.tryLock() != null;
      } finally {
        if (!held) {
          channel.close();
        }
      }
      if (!held) {
        throw inUse(directory, "locked by another process");
      }
      return new DirectoryLock(real, channel);
    } finally {
      if (!held) {
        LOCKED_DIRECTORIES.remove(real);
      }
    }
  }

  @Override
  public Syncs syncs() {
    return new Syncs(syncs.sum(), syncNanos.sum());
  }

  private static CairnException inUse(Path directory, String reason) {
    return new CairnException(
        ErrorCode.DATA_DIR_IN_USE, "data directory " + directory + " is in use: " + reason);
  }

  private record DirectoryLock(Path directory, FileChannel channel) implements Lock {
    @Override
    public void close() throws IOException {
      if (channel.isOpen()) {
        channel.close();
        LOCKED_DIRECTORIES.remove(directory);
      }
    }
  }

  private record ChannelFile(FileChannel channel, LongAdder syncs, LongAdder syncNanos)
      implements File {
    @Override
    public int read(ByteBuffer buffer, long position) throws IOException {
      int total = 0;
      while (buffer.hasRemaining()) {
        int read = channel.read(buffer, position + total);
        if (read < 0) {
          break;
        }
        total += read;
      }
      return total;
    }

    @Override
    public void write(ByteBuffer buffer, long position) throws IOException {
      long offset = position;
      while (buffer.hasRemaining()) {
        offset += channel.write(buffer, offset);
      }
    }

    @Override
    public void sync() throws IOException {
      long startNanos = System.nanoTime();
      channel.force(false);
      syncNanos.add(System.nanoTime() - startNanos);
      syncs.increment();
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
