package dev.cairn.server;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A real disk that a test can fill up or break.
final class FaultyDisk implements Disk {
  private final Disk real;
  volatile boolean isFull;
  volatile boolean isBroken;

  /// Syncs block until it completes.
  volatile CompletableFuture<Boolean> responds = CompletableFuture.completedFuture(true);

  FaultyDisk(Disk real) {
    this.real = real;
  }

  @Override
  public File openForRead(Path path) throws IOException {
    return real.openForRead(path);
  }

  @Override
  public File openForWrite(Path path) throws IOException {
    return new FaultyFile(real.openForWrite(path));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    real.createDirectories(directory);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return real.list(directory);
  }

  @Override
  public boolean exists(Path path) {
    return real.exists(path);
  }

  @Override
  public void delete(Path path) throws IOException {
    real.delete(path);
  }

  @Override
  public void deleteRecursively(Path path) throws IOException {
    real.deleteRecursively(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    real.rename(from, to);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    real.syncDirectory(directory);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return isFull ? 0 : real.usableBytes(path);
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return real.totalBytes(path);
  }

  @Override
  public Lock lock(Path directory) throws IOException {
    return real.lock(directory);
  }

  private final class FaultyFile implements File {
    private final File file;

    FaultyFile(File file) {
      this.file = file;
    }

    @Override
    public int read(ByteBuffer buffer, long position) throws IOException {
      return file.read(buffer, position);
    }

    @Override
    public void write(ByteBuffer buffer, long position) throws IOException {
      file.write(buffer, position);
    }

    @Override
    public void sync() throws IOException {
      responds.join();
      if (isBroken) {
        throw new IOException("Input/output error");
      }
      file.sync();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
